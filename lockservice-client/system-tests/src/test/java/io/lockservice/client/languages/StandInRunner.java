package io.lockservice.client.languages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code run} steps of a job as a runner of GitHub Actions does, on Linux. It is stricter in two ways: a step lasts until its
 * output is closed, and no process is killed at the end of the job.
 */
final class StandInRunner implements AutoCloseable {
    private static final String ALWAYS_WITH = "always() && env.";

    private final Path workspace;
    private final Path temporary;
    private final Path log;
    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    private volatile @Nullable Process current;
    private volatile boolean isClosed;

    StandInRunner(Path workspace) throws IOException {
        this.workspace = workspace;
        temporary = Files.createDirectory(workspace.resolve("runner"));
        log = Files.createFile(workspace.resolve("job.log"));
        variables.put("RUNNER_TEMP", temporary.toString());
        variables.put("PATH", workspace + File.pathSeparator + System.getenv("PATH"));
        variables.put("no_proxy", "*");
    }

    /** Puts a script into the workspace, which is also on the PATH. */
    void install(String name, String script) throws IOException {
        Path file = Files.writeString(workspace.resolve(name), script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Starts the job. It gets {@code forTokens} only if it has the permission {@code id-token: write}. */
    void start(JsonNode job, Map<String, String> forTokens) {
        job.path("env")
                .properties()
                .forEach(each -> variables.put(each.getKey(), each.getValue().asText()));
        if (job.at("/permissions/id-token").asText().equals("write")) {
            variables.putAll(forTokens);
        }
        succeeded = CompletableFuture.supplyAsync(() -> runAll(job.get("steps")), task -> new Thread(task).start());
    }

    /** Whether all steps have succeeded. */
    Future<Boolean> succeeded() {
        return succeeded;
    }

    /** GitHub signals only the first process of the running step. */
    void cancel() throws IOException, InterruptedException {
        Programs.signal(Objects.requireNonNull(current), "INT");
    }

    @Nullable
    String variable(String name) {
        return variables.get(name);
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /** The running processes of the job, including orphans. */
    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses().filter(this::isOfThisJob).toList();
    }

    private boolean isOfThisJob(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/environ"), ISO_8859_1)
                    .contains("RUNNER_TEMP=" + temporary + "\0");
        } catch (IOException endedOrForeign) {
            return false;
        }
    }

    private boolean runAll(JsonNode steps) {
        boolean isGood = true;
        for (JsonNode step : steps) {
            if (!isClosed
                    && step.has("run")
                    && (step.has("if") ? holds(step.get("if").asText()) : isGood)) {
                try {
                    isGood &= run(step.get("run").asText()) == 0;
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            }
        }
        return isGood;
    }

    private boolean holds(String condition) {
        assertTrue(condition.startsWith(ALWAYS_WITH), condition);
        return variables.containsKey(condition.substring(ALWAYS_WITH.length()));
    }

    private int run(String commands) throws IOException {
        Path script = Files.writeString(temporary.resolve("step.sh"), commands);
        Path exported = Files.writeString(temporary.resolve("variables"), "");
        ProcessBuilder bash = new ProcessBuilder("env", "--default-signal", "bash", "-e", script.toString())
                .directory(workspace.toFile())
                .redirectErrorStream(true);
        bash.environment().keySet().removeIf(name -> name.startsWith("LOCKSERVICE_") || name.startsWith("ACTIONS_"));
        bash.environment().putAll(variables);
        bash.environment().put("GITHUB_ENV", exported.toString());
        ProcessBuilder output =
                new ProcessBuilder("cat").redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(Programs.withoutUsersJvmOptions(bash), output));
        current = pipeline.get(0);
        int status = pipeline.get(0).onExit().join().exitValue();
        Waiting.until(
                "nothing holds the output of the step", () -> !pipeline.get(1).isAlive());
        for (String line : Files.readAllLines(exported)) {
            String[] parts = line.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        return status;
    }

    @Override
    public void close() {
        isClosed = true;
        Waiting.until("the job's processes are killed", () -> {
            List<ProcessHandle> left = processes();
            left.forEach(ProcessHandle::destroyForcibly);
            return left.isEmpty();
        });
    }
}
