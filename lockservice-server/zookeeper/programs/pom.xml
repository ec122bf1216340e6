<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockservice</groupId>
    <artifactId>lockservice-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>lockservice-zookeeper-programs</artifactId>
  <name>lockservice-zookeeper-programs</name>
  <description>Runs Kafka, Dubbo, Patroni and ClickHouse on a cell.</description>

  <properties>
    <module.name>io.lockservice.programs</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The versions are Kafka's choice, and nothing here is shipped. -->
    <enforcer.skip>true</enforcer.skip>
    <!-- The tests take minutes, so the long tests only compile them. -->
    <skipTests>true</skipTests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-server</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For lockctl.jar, which makes certificates. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-lockctl</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only so that the copy command is built first. Its libraries stay off the class path. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-zookeeper-copy</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The broker. It brings Kafka's and ZooKeeper's clients along. Kafka 4 does not use ZooKeeper. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>3.9.2</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.15</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Only the profile fetches Dubbo. -->
          <testExcludes>
            <testExclude>**/DubboNode.java</testExclude>
          </testExcludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Runs these tests, also if maven.test.skip leaves out those of the other modules. -->
      <id>zookeeper-programs</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.dubbo</groupId>
          <artifactId>dubbo</artifactId>
          <version>3.3.8</version>
          <scope>test</scope>
        </dependency>
        <!-- Dubbo reaches ZooKeeper through it, but does not bring it along. -->
        <dependency>
          <groupId>org.apache.curator</groupId>
          <artifactId>curator-x-discovery</artifactId>
          <version>${curator.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <skip>false</skip>
              <testExcludes combine.self="override"/>
            </configuration>
          </plugin>
          <!-- ZooKeeper's server, apart from the older version that Kafka brings along. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>zookeeper</id>
                <phase>process-test-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/zookeeper</outputDirectory>
                  <stripVersion>true</stripVersion>
                  <overWriteReleases>true</overWriteReleases>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.apache.zookeeper</groupId>
                      <artifactId>zookeeper</artifactId>
                      <version>${zookeeper.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.zookeeper</groupId>
                      <artifactId>zookeeper-jute</artifactId>
                      <version>${zookeeper.version}</version>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skip>false</skip>
              <skipTests>false</skipTests>
              <!-- Each test runs a cluster of another program beside its cell. -->
              <forkCount>1</forkCount>
              <systemPropertyVariables>
                <server.jar>${project.basedir}/../../target/lockservice-server.jar</server.jar>
                <lockctl.jar>${project.basedir}/../../../lockservice-client/target/lockctl.jar</lockctl.jar>
                <copy.jar>${project.basedir}/../copy/target/lockservice-zookeeper-copy.jar</copy.jar>
                <reference.jars>${project.build.directory}/zookeeper/*</reference.jars>
                <org.slf4j.simpleLogger.defaultLogLevel>off</org.slf4j.simpleLogger.defaultLogLevel>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
