package io.lockservice.example.tests;

import io.lockservice.client.testkit.LockServiceCell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** A cell of three replicas for each test, and programs that use it. */
@Tag("long")
@Timeout(300)
abstract class ExampleFixture {
    final LockServiceCell cell = LockServiceCell.start();

    /** Short programs start faster with less optimisation. */
    final Map<String, String> environment = new HashMap<>(Map.of(
            "LOCKSERVICE_CELL",
            String.join(",", cell.urls()),
            "JDK_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));

    private final List<Program> programs = new ArrayList<>();

    Program example(String name, String... arguments) throws IOException {
        return jar(Path.of("..", name, "target", name + ".jar"), arguments);
    }

    Program jar(Path jar, String... arguments) throws IOException {
        return start(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-jar", jar.toString()),
                arguments);
    }

    Program start(List<String> command, String... arguments) throws IOException {
        Program program = new Program(
                Stream.concat(command.stream(), Stream.of(arguments)).toList(), environment);
        programs.add(program);
        return program;
    }

    @AfterEach
    final void stop() {
        programs.forEach(Program::kill);
        cell.close();
    }
}
