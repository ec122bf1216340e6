<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockservice</groupId>
    <artifactId>lockservice-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>lockservice-examples</artifactId>
  <packaging>pom</packaging>
  <name>lockservice-examples</name>
  <description>One small program for each well-known use.</description>

  <modules>
    <module>primary</module>
    <module>scheduled-job</module>
    <module>settings</module>
    <module>spring-settings</module>
    <module>user-names</module>
    <module>bank</module>
    <module>fleet</module>
    <module>shards</module>
    <module>shop</module>
    <module>tests</module>
  </modules>

  <properties>
    <!-- For reading and running here; nobody depends on them. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <flatten.skip>true</flatten.skip>
  </properties>

  <build>
    <finalName>${project.name}</finalName>
    <plugins>
      <!-- These two are projects of their own, which HostsIT builds. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>micronaut/src/**/*.java</include>
              <include>quarkus/src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <!-- Each jar finds its libraries in target/lib. Copying them takes much less time than packing them into it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>${runnable.main}</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib</classpathPrefix>
            </manifest>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
