package io.lockservice.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import io.lockservice.process.StoredData;
import io.lockservice.process.Waiting;
import io.lockservice.wire.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the {@link StoredData} of the previous release: it runs that release, and stores its files together with its responses. For an older
 * release, set {@code -Dstored.commit}, and name the class path of its server in {@code -Dstored.program}.
 */
@Tag("manual")
final class StoredDataRecorder {
    /** The write with this idempotency key, path and content can be retried after the upgrade. */
    static final String RETRIED = "/v1/files/ls/local/retried";

    private static final String TOP = "/ls/local/";

    private final Release release = Release.all().stream()
            .filter(each -> each.commit().equals(System.getProperty("stored.commit", Release.PREVIOUS.commit())))
            .findFirst()
            .orElseThrow();
    private final List<String> reads = new ArrayList<>();
    private final CellProcesses cell;
    private final RetryingClient operator;
    private final RetryingClient application;

    StoredDataRecorder(@TempDir Path directory) throws IOException {
        cell = new CellProcesses(directory);
        cell.configure(StoredData.settings(release.version(), directory));
        String program = System.getProperty("stored.program");
        cell.useProgram(program == null ? release.classPath() : program);
        operator = client(1, "operator");
        application = client(1, "a-web");
    }

    @Test
    void record(@TempDir Path parts) throws Exception {
        try (cell) {
            cell.startAll();
            fill("checkpointed");
            recordBackup(Files.createDirectory(parts.resolve(StoredData.BACKUP)));
            fill("logged");
            must(operator, "PUT", "/v1/files" + TOP + "checkpointed/text", null, "changed after the checkpoint");
            assertEquals(
                    201,
                    operator.ask("PUT", RETRIED, null, RETRIED.getBytes(UTF_8), "retried")
                            .status());
            reads.add(RETRIED);
            recordKill(Files.createDirectory(parts.resolve(StoredData.KILLED)));
            recordStop(Files.createDirectory(parts.resolve(StoredData.STOPPED)));
        }
        new StoredData(release.commit()).store(parts);
    }

    private RetryingClient client(int replica, String principal) {
        RetryingClient client = new RetryingClient(cell, replica, () -> {});
        return release.version() == 1 ? client : client.withToken(LocalCell.tokenOf(principal));
    }

    /** Creates files, ACLs, sessions, locks and a service instance below the directory {@code name}. */
    private void fill(String name) throws Exception {
        String top = TOP + name;
        byte[] binary = new byte[3_000];
        new Random(1).nextBytes(binary);
        write(top + "/text", "Gr\u00fc\u00dfe\r\n".getBytes(UTF_8));
        write(top + "/empty", new byte[0]);
        write(top + "/deep/er/binary", binary);
        write(top + "/large", "0123456789".repeat(20_000).getBytes(UTF_8));
        write(top + "/deleted", binary);
        must(operator, "DELETE", "/v1/nodes" + top + "/deleted", null, "");
        must(operator, "POST", "/v1/txn", null, """
                {"then":[{"op":"write","name":"%s/one","content":"1"},{"op":"write","name":"%s/two","content":"2"}]}
                """.formatted(top, top));
        reads.addAll(List.of("/v1/files" + top + "/one", "/v1/files" + top + "/two"));
        if (release.version() > 1) {
            write(TOP + "acl/" + name, "a-web\noperator\n".getBytes(UTF_8));
            must(
                    operator,
                    "PUT",
                    "/v1/acls" + top + "/text",
                    null,
                    "{\"read\":\"%s\",\"write\":\"%s\"}".formatted(name, name));
            reads.add("/v1/acls" + top + "/text");
        }
        if (Feature.HISTORY.isKnownTo(release.version())) {
            must(operator, "PUT", "/v1/history-rules" + top, null, "{\"versions\":5}");
            long first = write(top + "/setting", "first".getBytes(UTF_8));
            write(top + "/setting", "second".getBytes(UTF_8));
            reads.add("/v1/files" + top + "/setting?revision=" + first);
        }
        fillSessions(name);
        reads.add("/v1/nodes" + top + "?children=true");
    }

    private void fillSessions(String name) throws Exception {
        String lock = "/v1/locks" + TOP + name;
        String holder = session();
        String waiter = session();
        must(application, "PUT", lock + "/exclusive", holder, "{\"note\":\"held\"}");
        must(application, "PUT", lock + "/exclusive", waiter, "{\"waitMs\":1,\"keepPlace\":true}");
        must(application, "PUT", lock + "/shared", holder, "{\"mode\":\"shared\"}");
        must(application, "PUT", lock + "/shared", waiter, "{\"mode\":\"shared\"}");
        must(application, "PUT", "/v1/files" + TOP + name + "/ephemeral?ephemeral=true", holder, "owned");
        must(
                operator,
                "PUT",
                "/v1/services/" + name + "/a",
                session(operator),
                "{\"address\":\"10.0.0.1\",\"port\":80}");
        reads.addAll(List.of(
                lock + "/exclusive",
                lock + "/shared",
                "/v1/sessions/" + holder,
                "/v1/sessions/" + waiter,
                "/v1/files" + TOP + name + "/ephemeral",
                "/v1/services/" + name));
    }

    private String session() throws Exception {
        return session(application);
    }

    private static String session(RetryingClient client) throws Exception {
        return must(client, "POST", "/v1/sessions", null, "{\"client\":\"recorder\",\"leaseMs\":3600000}")
                .json()
                .get("session")
                .asText();
    }

    /** Returns the revision of the write. */
    private long write(String name, byte[] content) throws Exception {
        RetryingClient.Answer answer = operator.ask("PUT", "/v1/files" + name + "?parents=true", null, content);
        assertTrue(answer.status() < 300, answer::text);
        reads.add("/v1/files" + name);
        return answer.json().get("modifiedRevision").asLong();
    }

    private static RetryingClient.Answer must(
            RetryingClient client, String method, String path, @Nullable String session, String body) throws Exception {
        RetryingClient.Answer answer = client.ask(method, path, session, body.getBytes(UTF_8));
        assertTrue(answer.status() < 300, () -> method + " " + path + ": " + answer.text());
        return answer;
    }

    /** The download also makes the replica write a checkpoint. The third replica has only its log. */
    private void recordBackup(Path part) throws Exception {
        RecordedResponse.write(responses(), part);
        for (int id = 1; id <= 2; id++) {
            RetryingClient one = client(id, "operator").staying().patient();
            Files.write(
                    part.resolve("backup.checkpoint"),
                    must(one, "GET", "/v1/cell/checkpoint", null, "").body());
        }
    }

    /** Kills all replicas while a client creates files. Each file whose creation was acknowledged must survive. */
    private void recordKill(Path part) throws Exception {
        must(operator, "PUT", "/v1/files" + TOP + "late/0?parents=true", null, "");
        List<RecordedResponse> responses = responses();
        AtomicInteger acknowledged = new AtomicInteger();
        RetryingClient writer = client(1, "operator").staying();
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            try {
                while (true) {
                    RetryingClient.Answer answer = writer.tryOnce(
                            "PUT",
                            late(acknowledged.get() + 1),
                            null,
                            new byte[1],
                            UUID.randomUUID().toString());
                    if (answer == null || answer.status() != 201) {
                        return;
                    }
                    acknowledged.incrementAndGet();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        Waiting.until("files are created", () -> acknowledged.get() >= 20);
        cell.kill(CellProcesses.ALL);
        writes.join();
        for (int i = 1; i <= acknowledged.get(); i++) {
            responses.add(new RecordedResponse(late(i).replace("/files/", "/nodes/"), 200, "", "{}"));
        }
        RecordedResponse.write(responses, part);
        StoredData.collect(cell, part);
    }

    private static String late(int number) {
        return "/v1/files" + TOP + "late/" + number;
    }

    private void recordStop(Path part) throws Exception {
        cell.startAll();
        write(TOP + "restarted", "after the restart".getBytes(UTF_8));
        RecordedResponse.write(responses(), part);
        for (int id : CellProcesses.ALL) {
            cell.signal(id, "TERM");
            cell.awaitExit(id);
        }
        StoredData.collect(cell, part);
    }

    private List<RecordedResponse> responses() throws Exception {
        List<RecordedResponse> responses = new ArrayList<>();
        for (String path : reads) {
            responses.add(RecordedResponse.of(
                    path, operator.ask("GET", path, null, new byte[0]).response()));
        }
        return responses;
    }
}
