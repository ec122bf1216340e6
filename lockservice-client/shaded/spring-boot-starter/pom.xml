<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockservice</groupId>
    <artifactId>lockservice-shaded</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>lockservice-spring-boot-starter-shaded</artifactId>
  <name>lockservice-spring-boot-starter-shaded</name>
  <description>The Spring Boot starter with the self-contained client, for Spring Boot 3.5 and 4.</description>

  <properties>
    <module.name>io.lockservice.shaded.spring.boot</module.name>
    <starter.package>io.lockservice.shaded.spring.boot</starter.package>
    <shaded.sources>lockservice-client/spring-boot-starter/src/main/java/</shaded.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-shaded</artifactId>
    </dependency>
    <!-- It goes into the jar, so applications must not get it. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- These files name classes, and shading does not change texts. -->
      <resource>
        <directory>../../spring-boot-starter/src/main/registration</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <includes>
              <include>io.lockservice:lockservice-spring-boot-starter</include>
            </includes>
          </artifactSet>
          <filters combine.self="override">
            <filter>
              <artifact>io.lockservice:lockservice-spring-boot-starter</artifact>
              <excludes>
                <exclude>META-INF/spring.factories</exclude>
                <exclude>META-INF/spring/**</exclude>
              </excludes>
            </filter>
          </filters>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
