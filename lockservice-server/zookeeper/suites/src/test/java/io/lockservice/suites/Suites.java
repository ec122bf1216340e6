package io.lockservice.suites;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the tests of Curator and kazoo, and knows the commands that run them. */
final class Suites {
    private static final Pattern TEST_JAR = Pattern.compile("(curator-[a-z]+)-.*-tests\\.jar");
    private static final Pattern TEST_CLASS = Pattern.compile("(Test\\w*|\\w*Test)\\.class");

    /** The longest of Curator's tests takes five minutes. */
    private static final Duration CURATOR_LIMIT = Duration.ofMinutes(10);

    private static final Duration KAZOO_LIMIT = Duration.ofMinutes(2);

    /** Debian's, because only that sees Debian's packages. */
    private static final String PYTHON = "/usr/bin/python3";

    private final List<String> classPath =
            new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)));
    private final Path temporary;
    private final String discovery;

    /**
     * Prepares the class path of the workers.
     *
     * @param temporary the directory for the files that Curator's tests leave behind
     * @param discovery the directory with the compiled tests of curator-x-discovery, or the empty string
     * @param onZooKeeper whether Curator's tests start ZooKeeper, as in Curator's own build
     */
    Suites(Path temporary, String discovery, boolean onZooKeeper) {
        this.temporary = temporary;
        this.discovery = discovery;
        if (!discovery.isEmpty()) {
            classPath.add(discovery);
        }
        if (onZooKeeper) {
            // Directories go last, so that the jar's TestingZooKeeperServer hides ours.
            classPath.sort(Comparator.comparing(entry -> !entry.endsWith(".jar")));
        }
    }

    List<Group> curator() throws IOException {
        List<Group> groups = new ArrayList<>();
        for (String entry : classPath) {
            Matcher jar = TEST_JAR.matcher(new File(entry).getName());
            if (jar.matches()) {
                try (FileSystem files = FileSystems.newFileSystem(Path.of(entry))) {
                    groups.addAll(classes(jar.group(1), files.getPath("/")));
                }
            }
        }
        if (!discovery.isEmpty()) {
            groups.addAll(classes("curator-x-discovery", Path.of(discovery)));
        }
        return groups;
    }

    private List<Group> classes(String suite, Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> TEST_CLASS
                            .matcher(String.valueOf(file.getFileName()))
                            .matches())
                    .map(file -> root.relativize(file)
                            .toString()
                            .replace(".class", "")
                            .replace('/', '.'))
                    .sorted()
                    .map(type -> new Group(suite, type.substring(type.lastIndexOf('.') + 1), CURATOR_LIMIT, java(type)))
                    .toList();
        }
    }

    private List<String> java(String type) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                String.join(File.pathSeparator, classPath),
                CuratorMain.class.getName(),
                type);
    }

    List<Group> kazoo() throws IOException, InterruptedException {
        String main = Path.of("src/test/python/kazoo_main.py").toAbsolutePath().toString();
        Process list =
                new ProcessBuilder(PYTHON, "-B", main).redirectErrorStream(true).start();
        String output = new String(list.getInputStream().readAllBytes(), UTF_8);
        if (list.waitFor() != 0) {
            throw new IllegalStateException("install the Debian packages that README.md names:\n" + output);
        }
        return output.lines()
                .map(file -> new Group("kazoo", file, KAZOO_LIMIT, List.of(PYTHON, "-B", main, file)))
                .toList();
    }
}
