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
    <fixtures.skip>false</fixtures.skip>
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
      <groupId>io.smallrye.stork</groupId>
      <artifactId>stork-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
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
              <!-- A newer JDK adds Jackson 3 to Vert.x, which works without it. -->
              <exclude>tools.jackson.core:*</exclude>
            </excludes>
          </artifactSet>
          <filters combine.self="override">
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>io/lockservice/client/certs/**</exclude>
                <exclude>io/lockservice/client/cli/**</exclude>
                <exclude>module-info.class</exclude>
                <!-- These name classes that have moved. -->
                <exclude>META-INF/native-image/**</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
                <exclude>META-INF/versions/**</exclude>
                <!-- These would pass for the application's own, or those of its Netty. -->
                <exclude>META-INF/sbom/**</exclude>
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

  <profiles>
    <profile>
      <!-- The shared scenarios again, with a Java driver that has only this jar. They belong to the part "clients" of .ci/full. -->
      <id>clients</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>scenarios</id>
                <phase>integration-test</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <test>ScenariosTest,SecuredScenariosTest#*Token*</test>
                  <groups>any() | none()</groups>
                  <workingDirectory>${project.basedir}/../..</workingDirectory>
                  <testClassesDirectory>${project.basedir}/../../target/test-classes</testClassesDirectory>
                  <systemPropertyVariables>
                    <driver.class.path>target/test-classes${path.separator}api/target/classes${path.separator}${project.build.directory}/${project.build.finalName}.jar</driver.class.path>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
