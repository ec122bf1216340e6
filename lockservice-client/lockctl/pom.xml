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

  <artifactId>lockservice-lockctl</artifactId>
  <name>lockservice-lockctl</name>
  <description>The command line tool lockctl.</description>

  <properties>
    <!-- lockctl.jar contains the library, and was released with its name. -->
    <module.name>io.lockservice.client</module.name>
    <runnable.main>io.lockservice.client.cli.Main</runnable.main>
    <!-- It is a program in the packages, and no library. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <javadoc.skip>true</javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- Creates the certificates of `lockctl certs`. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <!-- Fills in the templates of `lockctl render`. -->
    <dependency>
      <groupId>com.samskivert</groupId>
      <artifactId>jmustache</artifactId>
    </dependency>
    <!-- Compares texts for a dry run of `lockctl import`. -->
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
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
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <!-- Scripts and the manual of every release use this path. -->
          <outputFile>${project.basedir}/../target/lockctl.jar</outputFile>
          <filters combine.children="append">
            <!-- Half of the library is its own algorithms, but lockctl uses those of the JDK. -->
            <filter>
              <artifact>org.bouncycastle:*</artifact>
              <excludes>
                <!-- Only what is in directories below. -->
                <exclude>org/bouncycastle/crypto/*/**/*</exclude>
                <exclude>org/bouncycastle/jcajce/provider/**</exclude>
                <exclude>org/bouncycastle/math/**</exclude>
                <exclude>org/bouncycastle/pqc/**</exclude>
                <!-- It names the excluded providers, and Java reads it if one of its own providers is missing. -->
                <exclude>META-INF/services/java.security.Provider</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers combine.children="append">
            <!-- Licences and notices that the jars of the libraries lack. -->
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/lockservice/LICENSE-jmustache.txt</resource>
              <file>${maven.multiModuleProjectDirectory}/config/licenses/jmustache.txt</file>
            </transformer>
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
      <!-- What can only be seen of the jar itself is tested after it was made. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>${forks}</junit.jupiter.execution.parallel.config.fixed.parallelism>
            <!-- JUnit would start another test, with its cell, whenever one waits. -->
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>${forks}</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
          </systemPropertyVariables>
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
