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

  <artifactId>lockservice-client-shaded</artifactId>
  <name>lockservice-client-shaded</name>
  <description>LockService for any Java application. It hides its libraries, so it conflicts with none of the application's.</description>

  <properties>
    <module.name>io.lockservice.shaded</module.name>
    <shaded.sources>lockservice-core/src/main/java/,lockservice-client/src/main/java/</shaded.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-api</artifactId>
    </dependency>
    <!-- It goes into the jar, so applications must not get it. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client</artifactId>
      <optional>true</optional>
    </dependency>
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
    <dependency>
      <groupId>io.smallrye.stork</groupId>
      <artifactId>stork-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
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
            <excludes>
              <exclude>io.lockservice:lockservice-client-api</exclude>
            </excludes>
          </artifactSet>
          <filters combine.self="override">
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>io/lockservice/client/certs/**</exclude>
                <exclude>module-info.class</exclude>
                <!-- These name classes that have moved. -->
                <exclude>META-INF/native-image/**</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
                <exclude>META-INF/versions/**</exclude>
                <!-- This file would pass for that of the application's own Netty. -->
                <exclude>META-INF/io.netty.versions.properties</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers combine.children="append">
            <!-- Licences and notices that the jars of the libraries lack. -->
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/lockservice/LICENSE-netty.txt</resource>
              <file>${maven.multiModuleProjectDirectory}/config/licenses/netty.txt</file>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/lockservice/LICENSE-vertx.txt</resource>
              <file>${maven.multiModuleProjectDirectory}/config/licenses/vertx.txt</file>
            </transformer>
          </transformers>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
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
