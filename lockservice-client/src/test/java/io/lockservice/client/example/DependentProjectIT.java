package io.lockservice.client.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cell.CellTest;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Somebody else's project: the dependencies and programs that the documents print, with a Maven repository that has only what
 * {@code mvn install} puts there. The libraries come from the repository of this build. That one has no lists of versions, so
 * Maven fails if it has to choose from a range.
 */
@Tag("long")
@Timeout(600)
class DependentProjectIT extends CellTest {
    private static final Path README = Path.of("..", "README.md");
    private static final Path TESTING = Path.of("..", "docs", "using", "testing.md");
    private static final Pattern CLASS_PATH = Pattern.compile("name=\"java.class.path\" value=\"([^\"]*)\"");

    @Test
    void theDocumentedDependenciesBringTheTestedVersions() throws Exception {
        Path project = Files.createDirectory(directory.resolve("project"));
        write(project.resolve("src/main/java/Nightly.java"), DocumentSnippets.program(README, "Nightly"));
        write(project.resolve("src/test/java/WorkerTest.java"), DocumentSnippets.program(TESTING, "WorkerTest"));
        write(project.resolve("pom.xml"), pom());
        Path libraries = Path.of(System.getProperty("localRepository"));
        write(
                project.resolve("settings.xml"),
                "<settings><mirrors><mirror><id>tested</id><mirrorOf>*</mirrorOf><url>" + libraries.toUri()
                        + "</url></mirror></mirrors></settings>");
        Path repository = directory.resolve("repository");
        for (String module : List.of("core", "server", "client")) {
            Path jar = install("lockservice-" + module, repository);
            assertTrue(ModuleFinder.of(jar).find("io.lockservice." + module).isPresent(), module);
        }
        run(project, "mvn", "-B", "-ntp", "-s", "settings.xml", "-Dmaven.repo.local=" + repository, "test");

        Matcher report =
                CLASS_PATH.matcher(Files.readString(project.resolve("target/surefire-reports/TEST-WorkerTest.xml")));
        assertTrue(report.find());
        List<String> untested = jars(report.group(1));
        untested.removeAll(jars(System.getProperty("java.class.path")));
        assertEquals(List.of(), untested);

        List<String> program = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", report.group(1), "Nightly"));
        program.addAll(List.of(cell.urls()));
        String output = run(project, program.toArray(String[]::new));
        assertTrue(output.contains("I hold the lock, with token "), output);
    }

    /** The libraries of a class path. */
    private static List<String> jars(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator))
                .map(each -> Path.of(each).getFileName().toString())
                .filter(each -> each.endsWith(".jar") && !each.startsWith("lockservice-"))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Does what {@code mvn install} does, because this test runs before that. Returns the jar. */
    private static Path install(String module, Path repository) throws IOException {
        Path built = Path.of("..", module, "target");
        String version = found(Files.readString(README), "<version>(.*?)</version>");
        Path installed = Files.createDirectories(
                repository.resolve("io/lockservice").resolve(module).resolve(version));
        String name = module + "-" + version;
        Files.copy(built.resolve("installed-pom.xml"), installed.resolve(name + ".pom"));
        return Files.copy(built.resolve(name + ".jar"), installed.resolve(name + ".jar"));
    }

    /** With the plugins of this build, because there are no others in its repository. */
    private static String pom() throws IOException {
        String parent = Files.readString(Path.of("..", "pom.xml"));
        String plugins = Stream.of("maven-resources-plugin", "maven-compiler-plugin", "maven-surefire-plugin")
                .map(name -> "<plugin><artifactId>" + name + "</artifactId><version>"
                        + found(parent, "<artifactId>" + name + "</artifactId>\\s*<version>(.*?)</version>")
                        + "</version></plugin>")
                .collect(Collectors.joining());
        String junit = "<dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>"
                + found(parent, "<junit.version>(.*?)</junit.version>") + "</version><scope>test</scope></dependency>";
        return """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>com.example</groupId>
                  <artifactId>nightly</artifactId>
                  <version>1</version>
                  <properties>
                    <maven.compiler.release>17</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                  <dependencies>%s%s%s</dependencies>
                  <build><plugins>%s</plugins></build>
                </project>
                """.formatted(dependency(README), dependency(TESTING), junit, plugins);
    }

    private static String dependency(Path page) throws IOException {
        return found(Files.readString(page), "(?s)(<dependency>.*?</dependency>)");
    }

    private static String found(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertTrue(matcher.find(), pattern);
        return matcher.group(1);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static String run(Path directory, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        // Short programs: optimising their code takes longer than running it.
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        // Maven has added the options of this build, if the variable was set before.
        builder.environment().remove("MAVEN_OPTS");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
