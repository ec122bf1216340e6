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

  <artifactId>lockservice-example-bank</artifactId>
  <name>bank</name>
  <description>An example: money moves between accounts, all or nothing, while a report reads a snapshot.</description>

  <properties>
    <module.name>io.lockservice.example.bank</module.name>
    <runnable.main>io.lockservice.example.bank.Bank</runnable.main>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-shaded</artifactId>
    </dependency>
  </dependencies>
</project>
