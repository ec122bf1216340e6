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

  <artifactId>lockservice-example-tests</artifactId>
  <name>example-tests</name>
  <description>Runs the jars and scripts of the examples against a cell whose leader is killed.</description>

  <properties>
    <module.name>io.lockservice.example.tests</module.name>
    <fixtures.skip>false</fixtures.skip>
    <mdep.skip>true</mdep.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-primary</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-scheduled-job</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- Spring Boot chooses other versions of some libraries than the cell has. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-spring-settings</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- Spring Boot chooses other versions of some libraries than the cell has. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-settings</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-user-names</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-bank</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-fleet</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-shards</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-example-shop</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The test kit's cell. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-server</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${forks}</forkCount>
        </configuration>
        <executions>
          <execution>
            <id>jar-tests</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
