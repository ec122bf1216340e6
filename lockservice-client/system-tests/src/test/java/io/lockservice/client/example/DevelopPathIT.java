package io.lockservice.client.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.Programs;
import io.lockservice.reference.ReferencePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the shell commands of the manual's Develop path in order, in one shell and on one cell. An earlier page must not block a later one. */
@Tag("examples")
@Timeout(240)
class DevelopPathIT {
    private static final Path USING = ReferencePage.ROOT.resolve("docs/using");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```");
    private static final Pattern REPLICA = Pattern.compile("(?:http://127\\.0\\.0\\.1|localhost):730([1-3])");
    private static final String ERROR_CODE = "\"code\":\"([a-z-]+)\"";

    /** The build, a crontab, and the two candidates that run until the reader stops them. */
    private static final List<String> SKIPPED =
            List.of("git clone", "* * * * *", "ElectionExample.java", "lockctl elect");

    @ParameterizedTest
    @ValueSource(strings = {"http-locks.md", "lockctl.md"})
    void thePathRunsFromTheTourToFencing(String guide, @TempDir Path directory) throws Exception {
        String pages = read("start.md") + read("concepts.md") + read(guide) + read("fencing.md");
        Files.writeString(
                directory.resolve("LateWrite.java"),
                DocumentSnippets.program(USING.resolve("fencing.md"), "LateWrite"));
        Path log = directory.resolve("output");
        try (LockServiceCell cell =
                LockServiceCell.builder().name("local").replicas(3).start()) {
            String script = REPLICA.matcher(commands(pages))
                    .replaceAll(replica -> cell.urls()[Integer.parseInt(replica.group(1)) - 1])
                    .replace("lockservice-client/target/", ReferencePage.ROOT + "/lockservice-client/target/");
            // The guide starts two instances in the background.
            Files.writeString(
                    directory.resolve("path.sh"), script + "for job in $(jobs -p); do pkill -P $job; done; wait\n");
            ProcessBuilder bash = new ProcessBuilder("bash", "path.sh")
                    .directory(directory.toFile())
                    .redirectErrorStream(true);
            bash.environment().put("LOCKSERVICE_CELL", String.join(",", cell.urls()));
            Process shell = Programs.start(bash, log);
            try {
                shell.getOutputStream().close();
                shell.waitFor();
            } finally {
                Programs.kill(shell);
            }
        }
        String output = Files.readString(log);
        assertTrue(output.contains("the former holder is refused"), output);
        assertFalse(output.contains("--help`") || output.contains("curl: ("), output);
        assertEquals(
                Set.copyOf(ReferencePage.findAll(ERROR_CODE, pages)),
                Set.copyOf(ReferencePage.findAll(ERROR_CODE, output)),
                output);
    }

    private static String read(String page) throws IOException {
        return Files.readString(USING.resolve(page));
    }

    /** In a block that shows prompts, the other lines are output. */
    private static String commands(String pages) {
        return BLOCK.matcher(pages)
                .results()
                .filter(block -> block.group(1).matches("|sh"))
                .map(block -> block.group(2))
                .filter(code -> SKIPPED.stream().noneMatch(code::contains))
                .map(code -> code.startsWith("$ ")
                        ? String.join("\n", ReferencePage.findAll("(?m)^\\$ (.*)", code)) + "\n"
                        : code)
                .collect(Collectors.joining());
    }
}
