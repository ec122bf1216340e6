package io.lockservice.example.tests;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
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
@Tag("examples")
@Timeout(300)
abstract class ExampleFixture {
    final LockServiceCell cell = LockServiceCell.start();

    /** Short programs start faster with less optimisation. */
    final Map<String, String> environment = new HashMap<>(Map.of(
            "LOCKSERVICE_CELL",
            String.join(",", cell.urls()),
            "JDK_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));

    private final List<RunningProgram> programs = new ArrayList<>();

    RunningProgram example(String name, String... arguments) throws IOException {
        return jar(Path.of("..", name, "target", name + ".jar"), arguments);
    }

    RunningProgram jar(Path jar, String... arguments) throws IOException {
        return start(List.of(Programs.ofJdk("java"), "-jar", jar.toString()), arguments);
    }

    RunningProgram start(List<String> command, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(command.stream(), Stream.of(arguments)).toList());
        builder.environment().putAll(environment);
        RunningProgram program = new RunningProgram(builder.redirectErrorStream(true));
        programs.add(program);
        return program;
    }

    @AfterEach
    final void stop() {
        programs.forEach(RunningProgram::kill);
        cell.close();
    }
}
