package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.languages.Language;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** How a program of a {@link Fleet} reaches the cell. */
enum Kind {
    GO,
    PYTHON,
    NODE,
    JAVA,
    /** Plain HTTP, without retries and without a candidacy. */
    HTTP;

    /** Who may get errors in a step. */
    static final Set<Kind> NOBODY = Set.of();

    static final Set<Kind> WITHOUT_RETRIES = Set.of(HTTP);
    static final Set<Kind> EVERYBODY = Set.of(values());

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The command of this kind's {@link Host}. What must be built goes into {@code directory}. */
    List<String> command(Path directory) throws IOException, InterruptedException {
        return switch (this) {
            case GO, HTTP -> List.of(buildGo(directory), toString());
            case PYTHON ->
                List.of(
                        "env",
                        "PYTHONPATH=" + Language.PYTHON.sources(),
                        "python3",
                        Language.PYTHON.sources() + "/tests/fleet.py");
            case NODE -> List.of("env", "node", Language.NODE.sources() + "/test/fleet.js");
            case JAVA ->
                Programs.java(JavaProgram.class, System.getProperty("java.class.path"), List.of("-XX:+UseSerialGC"));
        };
    }

    private static String buildGo(Path directory) throws IOException, InterruptedException {
        Programs.require("go", "golang-go");
        String program = directory.resolve("fleet").toString();
        Path log = directory.resolve("go-build.log");
        ProcessBuilder build = Language.program(
                        List.of("go", "build", "-buildvcs=false", "-o", program, "./internal/fleet"), Map.of())
                .directory(Language.GO.sources().toFile());
        int status = Programs.start(build, log).waitFor();
        assertEquals(0, status, Files.readString(log));
        return program;
    }
}
