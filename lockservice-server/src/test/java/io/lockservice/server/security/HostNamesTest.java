package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemException;
import io.lockservice.server.LogLines;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which host names a replica serves to callers without a proof. */
final class HostNamesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST.",
                "app.localhost",
                "127.0.0.1",
                "0.0.0.0",
                "[::1]",
                "one.example",
                "moved.example",
                "host.docker.internal",
                "host.testcontainers.internal"
            })
    void itsOwnNamesAreServed(String host) throws IOException {
        assertTrue(serves(names("", true, false), host));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"page.example", "localhost.example", "notlocalhost", "127.0.0.1.example", "a.one.example", "cell"
            })
    void similarNamesAreRefused(String host) throws IOException {
        assertFalse(serves(names("", true, false), host));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "security: {mode: open}                                     | true  | false | true",
                "security: {tokens: tokens.txt}                             | true  | false | true",
                "log: {}                                                    | false | true  | true",
                "http: {allowedHosts: []}                                   | true  | true  | true",
                "http: {allowedHosts: ['*']}                                | true  | false | true",
                "http: {allowedHosts: [Proxy.example]}                      | true  | false | true",
                "http: {allowedHosts: [localhost]}                          | true  | true  | false",
                "security: {mode: open}; http: {allowedHosts: [a.example]}  | false | false | false"
            })
    void theConfigurationAndTheAgeOfTheDataDecideAboutOtherNames(
            String lines, boolean isOnLoopback, boolean isUpgraded, boolean isServed) throws IOException {
        assertEquals(isServed, serves(names(lines.replace("; ", "\n"), isOnLoopback, isUpgraded), "proxy.example"));
    }

    @Test
    void anUpgradedReplicaWarnsAndNamesEachHostOnce() throws IOException {
        try (LogLines log = new LogLines(HostNames.class.getName())) {
            HostNames names = names("", true, true);
            for (int i = 0; i < 200; i++) {
                names.check("proxy-" + i / 2 + ".example");
            }
            assertEquals(1, log.containing("still serves every host name").size());
            assertEquals(1, log.containing("proxy-0.example").size());
            assertEquals(20, log.containing("served a request").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.example:8080", "http://a.example", "*.example", ""})
    void theConfigurationRefusesWhatWouldNeverMatch(String host) {
        String lines = "http: {allowedHosts: ['" + host + "']}";
        ConfigException refused = assertThrows(ConfigException.class, () -> names(lines, true, false));
        assertTrue(String.valueOf(refused.getMessage()).contains("http.allowedHosts"), refused.getMessage());
    }

    private HostNames names(String lines, boolean isOnLoopback, boolean isUpgraded) throws IOException {
        CellConfig config = ConfigFile.read(Files.writeString(
                directory.resolve("cell.yaml"),
                "cell: local\nreplicas: [{id: 1, host: One.example, bus: 1, http: 2}]\n" + lines));
        return HostNames.of(config, isOnLoopback, isUpgraded, () -> "moved.example");
    }

    private static boolean serves(HostNames names, String host) {
        try {
            names.check(host);
            return true;
        } catch (ProblemException refused) {
            return false;
        }
    }
}
