package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.StaticToken;
import io.lockservice.process.Browser;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Three replicas to look at in the console. The cell checks instances on loopback, and knows the operator ada and the users bob, carol and dave. */
final class ConsoleCell implements AutoCloseable {
    static final String SESSION = "Lockservice-Session";

    /** One more user, whose name is markup. */
    static final String ODD_USER = "<b>eve";

    final LocalReplicas replicas;

    ConsoleCell(Path directory) throws Exception {
        Files.write(
                Files.createDirectories(directory).resolve("tokens.txt"),
                Stream.of("ada", "bob", "carol", "dave", ODD_USER)
                        .map(who -> StaticToken.of(who, tokenOf(who)).line())
                        .toList());
        replicas = new LocalReplicas(directory, 3, """
                security: {tokens: tokens.txt, operators: [ada]}
                checks: {allowedNetworks: [127.0.0.0/8]}
                """);
        replicas.start(1, 2, 3);
        replicas.awaitReady(1, 2, 3);
    }

    private static String tokenOf(String who) {
        return "token-of-" + who.replaceAll("\\W", "");
    }

    /** Loads the console of replica 1, and logs in. */
    void logIn(Browser browser, String who) {
        browser.open(replicas.replica(1).url());
        browser.run("sessionStorage.clear()");
        browser.reload();
        browser.await("Who are you?");
        browser.type("Token", tokenOf(who) + Browser.ENTER);
        browser.await("Log out");
        browser.complaints();
    }

    /** Sends ada's request to replica 1. It must succeed. */
    JsonObject send(String method, String path, String body, String... headers) throws Exception {
        return sendAs("ada", method, path, body, headers);
    }

    JsonObject sendAs(String who, String method, String path, String body, String... headers) throws Exception {
        Stream<String> own = Stream.of("Authorization", "Bearer " + tokenOf(who), "Lockservice-Timeout-Ms", "30000");
        var reply = replicas.send(
                1, method, path, body, Stream.concat(own, Stream.of(headers)).toArray(String[]::new));
        assertTrue(reply.statusCode() < 300, reply.body());
        return reply.body().isEmpty() ? new JsonObject() : new JsonObject(reply.body());
    }

    String session(String client, String host) throws Exception {
        String fields = "{\"client\":\"%s\",\"leaseMs\":600000,\"metadata\":{\"host\":\"%s\"}}".formatted(client, host);
        return send("POST", "/v1/sessions", fields).getString("session");
    }

    /** Takes a lock below the root, or queues for it. */
    void lock(String name, String session, String note) throws Exception {
        String fields = "{\"waitMs\":1,\"keepPlace\":true,\"note\":\"" + note + "\"}";
        send("PUT", "/v1/locks/ls/local/" + name, fields, SESSION, session);
    }

    /** Registers {@code service/id} with a check of {@code /health} at a port of this machine. */
    void registerChecked(String instance, int port, String... tags) throws Exception {
        JsonObject check = JsonObject.of("http", "/health", "intervalMs", 2_000);
        JsonObject fields = JsonObject.of("address", "127.0.0.1", "port", port, "check", check, "tags", List.of(tags));
        send("PUT", "/v1/services/" + instance, fields.encode());
    }

    /** Waits until the audit log of replica 1 has a line with all these texts. */
    void awaitAudited(String... texts) {
        LocalReplicas.await("the audit log has " + String.join(" and ", texts), () -> {
            try {
                return Files.readAllLines(replicas.data(1).resolve("audit/audit.0.log")).stream()
                        .anyMatch(line -> Stream.of(texts).allMatch(line::contains));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }

    @Override
    public void close() {
        replicas.close();
    }
}
