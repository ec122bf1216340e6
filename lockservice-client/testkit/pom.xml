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

  <artifactId>lockservice-testkit</artifactId>
  <name>lockservice-testkit</name>
  <description>A real cell for the tests of any Java application. It puts no library on their class path.</description>

  <properties>
    <module.name>io.lockservice.testkit</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The kit has the contents of their jars as a resource. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-server</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Only so that lockctl.jar is built first. -->
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-lockctl</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockservice</groupId>
      <artifactId>lockservice-client-shaded</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!--
        Merges the server and the client for KitLoader. The result is not compressed: the kit's jar compresses it as a whole, which saves a
        third. A fixed time makes two builds give the same jar.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>cell-jar</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="kit" location="${project.build.outputDirectory}/io/lockservice/testkit"/>
                <delete dir="${kit}" includes="*.jar"/>
                <concat destfile="${project.build.directory}/NOTICE" binary="true">
                  <zipentry zipfile="../../lockservice-server/target/lockservice-server.jar" name="META-INF/NOTICE"/>
                  <zipentry zipfile="../target/lockctl.jar" name="META-INF/NOTICE"/>
                </concat>
                <zip destfile="${kit}/cell.jar" compress="false" duplicate="fail" filesonly="true" modificationtime="2000-01-01T00:00:00">
                  <!-- The kit needs no native code. The server's list of libraries would be wrong here. -->
                  <zipfileset src="../../lockservice-server/target/lockservice-server.jar"
                              excludes="**/*.so,**/*.dll,**/*.dylib,io/netty/channel/epoll/,META-INF/sbom/,META-INF/NOTICE"/>
                  <zipfileset file="${project.build.directory}/NOTICE" fullpath="META-INF/NOTICE"/>
                  <zipfileset src="../target/lockservice-client-${project.version}.jar" includes="io/,META-INF/services/io.lockservice.*"/>
                  <!-- The client's Jackson 2, and the parts of Bouncy Castle that create certificates. The server has the client's other libraries. -->
                  <zipfileset src="../target/lockctl.jar" excludes="com/fasterxml/jackson/annotation/"
                              includes="**/org/bouncycastle/,**/com/fasterxml/,META-INF/LICENSE.md,META-INF/Schubfach-LICENSE"/>
                </zip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>
            <exclude>io.lockservice:lockservice-client:jar</exclude>
            <exclude>io.lockservice:lockservice-core</exclude>
            <exclude>io.lockservice:lockservice-lockctl</exclude>
            <exclude>io.lockservice:lockservice-server</exclude>
            <exclude>io.netty:*</exclude>
            <exclude>io.vertx:*</exclude>
          </classpathDependencyExcludes>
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
