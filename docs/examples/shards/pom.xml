<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockservice</groupId>
    <artifactId>lockservice-examples</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>lockservice-example-shards</artifactId>
  <name>shards</name>
  <description>An example: work is split among the programs that are alive.</description>

  <properties>
    <module.name>io.lockservice.example.shards</module.name>
    <runnable.main>io.lockservice.example.shards.Worker</runnable.main>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-shaded</artifactId>
    </dependency>
  </dependencies>
</project>
