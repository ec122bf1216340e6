package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.config.CommandLine;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.config.Invocation;
import io.lockservice.server.security.Exposure;
import io.lockservice.server.tls.TestAuthority;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigCheckTest {
    @TempDir
    private Path directory;

    private String check(String settings, String... options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("cell.yaml"),
                "cell: paris\nreplicas: [{id: 1, host: 127.0.0.1, listen: 0.0.0.0, bus: 1, http: 2}]\n" + settings);
        String[] arguments = Stream.concat(Stream.of("check", "--config", file.toString()), Stream.of(options))
                .toArray(String[]::new);
        return ConfigCheck.of(assertInstanceOf(Invocation.Check.class, CommandLine.parse(arguments)));
    }

    @Test
    void withoutAReplicaItNeedsNoSecretsAndWritesNothing() throws IOException {
        String said = check("tls: {http: true}\nsecurity: {tokens: tokens.txt}");
        assertTrue(said.contains("is valid: cell 'paris', replicas [1]") && said.contains("add --replica"), said);
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(directory.resolve("cell.yaml")), files.toList());
        }
    }

    @Test
    void withAReplicaItReadsTheFilesAsAStartDoes() throws IOException {
        String settings = "tls: {http: true}\nsecurity: {tokens: tokens.txt}";
        expectProblem(settings, "security.tokens: cannot be read");
        Files.createFile(directory.resolve("tokens.txt"));
        expectProblem(settings, "`lockctl certs` creates such files");
        new TestAuthority("authority").replicas(Files.createDirectory(directory.resolve("certs")), true, 1);
        assertTrue(check(settings, "--replica", "1").contains("Replica 1 can use the files"));
    }

    @Test
    void warnsOfAReplicaThatOthersWillNotReach() throws IOException {
        try (LogLines log = new LogLines(Exposure.class.getName())) {
            check("", "--replica", "1");
            assertEquals(1, log.containing("only this machine reaches it").size());
        }
    }

    private void expectProblem(String settings, String problem) {
        String said = String.valueOf(assertThrows(ConfigException.class, () -> check(settings, "--replica", "1"))
                .getMessage());
        assertTrue(said.contains(problem), said);
    }

    @Test
    void namesTheSettingsThatHaveNoRoomForTheLongestRequest() {
        Settings large = Settings.DEFAULT.with(Setting.HTTP_MAX_BODY_BYTES, 8 << 20);
        assertEquals(List.of(), ConfigCheck.sizeConflicts(Settings.DEFAULT, 224 << 20));
        assertEquals(List.of(), ConfigCheck.sizeConflicts(large, 512 << 20));

        List<String> both = ConfigCheck.sizeConflicts(large.with(Setting.PAXOS_QUEUED_BYTES, 8 << 20), 256 << 20);
        assertTrue(both.get(0).matches("http.maxBodyBytes .* paxos.queuedBytes.*"), both::toString);
        assertTrue(both.get(1).matches("http.maxBodyBytes .* -Xmx.*"), both::toString);
    }
}
