package io.lockservice.example.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.internal.libraries.Library;
import io.lockservice.client.node.Nodes;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.process.Backoff;
import io.lockservice.process.MavenBuilds;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Builds and starts the application of docs/using/spring-boot.md as that page prints it, with each Spring Boot of its table. */
@Tag("hosts")
@Timeout(300)
@LockServiceTest(replicas = 1, cellPerTest = true)
class SpringBootVersionsIT {
    private static final Path ROOT = Path.of("..", "..", "..");
    private static final String WITH_OLD_NETTY = "old-netty";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path directory;

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("docs/using/spring-boot.md"));
    }

    /** The version of Spring Cloud for each version of Spring Boot. */
    private static Map<String, String> table() throws IOException {
        Map<String, String> table = new TreeMap<>();
        Pattern.compile("(?m)^\\| (\\d[\\d.]+) \\| (\\d[\\d.]+) \\|")
                .matcher(page())
                .results()
                .forEach(row -> table.put(row.group(1), row.group(2)));
        return table;
    }

    static List<String> versions() throws IOException {
        return List.copyOf(table().keySet());
    }

    @BeforeAll
    @Timeout(900)
    static void build() throws Exception {
        MavenBuilds builds = new MavenBuilds(
                directory,
                Stream.of("lockservice-core", "lockservice-client", "lockservice-client/spring-boot-starter")
                        .map(ROOT::resolve)
                        .toList());
        String page = page();
        for (Map.Entry<String, String> row : table().entrySet()) {
            String pom = block(page, "xml")
                    .replaceFirst("(starter-parent</artifactId>\\s*<version>)[^<]*", "$1" + row.getKey())
                    .replaceFirst("(cloud-dependencies</artifactId>\\s*<version>)[^<]*", "$1" + row.getValue());
            if (row.getKey().startsWith("3.")) {
                String section = page.substring(page.indexOf("## Spring Boot 3.5"));
                assertTrue(section.contains("Replace `spring-boot-starter-webmvc` with `spring-boot-starter-web`"));
                pom = pom.replace("starter-webmvc", "starter-web");
                add(builds, WITH_OLD_NETTY, pom);
                pom = pom.replace("</project>", block(section, "xml") + "</project>");
            }
            add(builds, row.getKey(), pom);
        }
        builds.run("package");
    }

    private static void add(MavenBuilds builds, String name, String pom) throws IOException {
        // One run of Maven builds all, so their names must differ.
        Path application = builds.add(name, pom.replace(">com.example<", ">com.example.boot-" + name + "<"));
        Path java = Files.createDirectories(application.resolve("src/main/java/com/example/orders"));
        Files.writeString(java.resolve("OrdersApplication.java"), block(page(), "java"));
        Path resources = Files.createDirectories(application.resolve("src/main/resources"));
        Files.writeString(resources.resolve("application.yml"), block(page(), "yaml"));
    }

    private static String block(String text, String language) {
        int start = text.indexOf('\n', text.indexOf("```" + language + "\n")) + 1;
        return text.substring(start, text.indexOf("```", start));
    }

    @ParameterizedTest(name = "Spring Boot {0}")
    @MethodSource("versions")
    void itReadsSettingsLocksLeadsAndIsFound(String version, LockServiceCell cell) throws Exception {
        Nodes nodes = Nodes.of(cell.session("operator"));
        nodes.makeDirectories("/ls/local/config").future().await();
        nodes.setContents(
                        "/ls/local/config/orders.yml",
                        "logging.pattern.console: 'set in the cell: %m%n'".getBytes(UTF_8))
                .future()
                .await();
        try (RunningProgram application = start(version, cell)) {
            assertEquals(version, application.await("Spring Boot ::\\s+\\(v(.*)\\)"));
            String port = application.await("^set in the cell: Tomcat started on port (\\d+)");
            for (String line : List.of("(only this instance writes the report now)", "(this instance leads: )")) {
                if (application.all(line).isEmpty()) {
                    application.await(line);
                }
            }
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest ask = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/ask"))
                    .build();
            Backoff backoff = new Backoff();
            while (!http.send(ask, HttpResponse.BodyHandlers.ofString()).body().equals("another instance has 3")) {
                backoff.pause();
            }
        }
    }

    @Test
    void theNettyOfSpringBoot3IsExplained(LockServiceCell cell) throws Exception {
        try (RunningProgram application = start(WITH_OLD_NETTY, cell)) {
            application.awaitLine("APPLICATION FAILED TO START");
            application.await("the class path has Netty 4\\.1\\.");
            application.await("set the property netty.version to " + Library.NETTY.lowest());
            assertEquals(1, application.exitStatus());
        }
    }

    private static RunningProgram start(String name, LockServiceCell cell) throws IOException {
        return new RunningProgram(new ProcessBuilder(
                        Programs.ofJdk("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-jar",
                        directory.resolve(name + "/target/orders-1.jar").toString(),
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--spring.config.import=lockservice:",
                        "--lockservice.urls=" + cell.urls()[0])
                .redirectErrorStream(true));
    }
}
