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

  <artifactId>lockservice-shaded</artifactId>
  <packaging>pom</packaging>
  <name>lockservice-shaded</name>
  <description>What the self-contained client and its starter share. Both must move the same classes to the same places.</description>

  <modules>
    <module>client</module>
    <module>spring-boot-starter</module>
  </modules>

  <properties>
    <!-- The step shaded-sources makes the source jars. -->
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <!-- Otherwise a second build would start from the shaded jar of the first. -->
            <forceCreation>true</forceCreation>
          </configuration>
          <executions>
            <!-- Maven Central demands this jar. The Javadoc for these modules is that of lockservice-client-api. -->
            <execution>
              <id>javadoc</id>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <classifier>javadoc</classifier>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <configuration>
            <relocations>
              <relocation>
                <pattern>io.vertx.</pattern>
                <shadedPattern>io.lockservice.shaded.io.vertx.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.netty.</pattern>
                <shadedPattern>io.lockservice.shaded.io.netty.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.fasterxml.jackson.</pattern>
                <shadedPattern>io.lockservice.shaded.com.fasterxml.jackson.</shadedPattern>
              </relocation>
              <!-- The host's Vert.x would find these files, and its system properties would reach ours. -->
              <relocation>
                <pattern>vertx.</pattern>
                <shadedPattern>io.lockservice.shaded.vertx.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>META-INF/vertx/</pattern>
                <shadedPattern>META-INF/lockservice/vertx/</shadedPattern>
              </relocation>
              <!-- Scanners for vulnerabilities still find the versions here. -->
              <relocation>
                <pattern>META-INF/maven/</pattern>
                <shadedPattern>META-INF/lockservice/maven/</shadedPattern>
              </relocation>
              <!-- This changes nothing, but spares the JDK's names the slow rule below. -->
              <relocation>
                <pattern>java.</pattern>
                <shadedPattern>java.</shadedPattern>
              </relocation>
              <!--
                The client moves too, because its signatures name Vert.x. So no class is in both clients.
                This rule is the last, because the plugin compiles its expression for each name that gets this far.
              -->
              <relocation>
                <pattern>io.lockservice.</pattern>
                <shadedPattern>io.lockservice.shaded.</shadedPattern>
                <excludes>
                  <exclude>%regex[io/lockservice/(spi/.*|shaded/.*|[A-Z][^/]*)]</exclude>
                </excludes>
              </relocation>
            </relocations>
            <transformers combine.self="override">
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE</resource>
              </transformer>
            </transformers>
          </configuration>
        </plugin>
        <!--
          Packs our own sources, which a module names in shaded.sources, under the new names and with the same line numbers.
          maven-shade-plugin would download the sources of all libraries, and rename the interfaces too.
        -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <executions>
            <execution>
              <id>shaded-sources</id>
              <phase>package</phase>
              <goals>
                <goal>run</goal>
              </goals>
              <configuration>
                <target>
                  <property name="moved" location="${project.build.directory}/shaded-sources"/>
                  <property name="packed" location="${project.build.directory}/${project.build.finalName}-sources.jar"/>
                  <delete dir="${moved}" file="${packed}"/>
                  <copy todir="${moved}" encoding="UTF-8">
                    <fileset dir="${maven.multiModuleProjectDirectory}" includes="${shaded.sources}" excludes="**/client/certs/"/>
                    <regexpmapper from="/java/io/lockservice/(.*)" to="io/lockservice/shaded/\1" handledirsep="true"/>
                    <filterchain>
                      <tokenfilter>
                        <filetokenizer/>
                        <replaceregex pattern="io\.lockservice\.(?!spi\b|shaded\b|[A-Z])" replace="io.lockservice.shaded." flags="g"/>
                        <replaceregex pattern="(io\.vertx|io\.netty|com\.fasterxml\.jackson)\." replace="io.lockservice.shaded.\0" flags="g"/>
                      </tokenfilter>
                    </filterchain>
                  </copy>
                  <!-- A fixed time makes two builds give the same jar. -->
                  <zip destfile="${packed}" basedir="${moved}" modificationtime="2000-01-01T00:00:00"/>
                  <attachartifact file="${packed}" classifier="sources" type="jar"/>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
