package io.lockservice.client.cli;

import static io.lockservice.process.Capability.POSIX_MODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.process.Needs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code lockctl backup} against a replica that is slow or fails. */
@Tag("long")
class BackupCommandTest {
    private static final String REPORTED = "application/vnd.lockservice.reported-backup";
    private static final String WRITING = "{\"step\":\"writing\",\"percent\":40}\n";
    private static final String SENDING = "{\"step\":\"sending\",\"bytes\":6}\n";

    private final Path directory;
    private final Path file;
    private final HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url = "http://127.0.0.1:" + replica.getAddress().getPort();
    private final List<String> askedRevisions = new CopyOnWriteArrayList<>();

    BackupCommandTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        file = Files.writeString(directory.resolve("cell.checkpoint"), "an older one");
        AtomicInteger revision = new AtomicInteger(7);
        replica.createContext(
                "/v1/cell",
                exchange -> reply(exchange, "application/json", "{\"revision\":" + revision.getAndIncrement() + "}"));
        // After a second the client asks for the members, which must not take a revision.
        replica.createContext("/v1/cell/replicas", exchange -> reply(exchange, "application/json", "{}"));
        replica.start();
    }

    @AfterEach
    void stop() {
        replica.stop(0);
    }

    @Test
    void showsTheProgressOfTheReplica() throws IOException {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        backups(exchange -> {
            begin(exchange, REPORTED, WRITING);
            shown.orTimeout(60, TimeUnit.SECONDS).join();
            send(exchange, SENDING + "back\nu");
            exchange.close();
        });
        assertEquals(0, runUntil("lockctl: writing the checkpoint: 40 %", shown));
        assertEquals("back\nu", Files.readString(file));
    }

    @Test
    @Tag("slow")
    void waitsBeyondTheTimeoutForReportsThatAProxyBuffers() throws IOException {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        backups(exchange -> {
            shown.orTimeout(60, TimeUnit.SECONDS).join();
            reply(exchange, REPORTED, SENDING + "backup");
        });
        assertEquals(
                0,
                runUntil("(?s)waiting for the checkpoint.*waiting for the checkpoint", shown),
                "lines are 10 s apart");
        assertEquals("backup", Files.readString(file));
        assertEquals(1, askedRevisions.size());
    }

    @Test
    void aRetryAsksForTheSameRevision() throws IOException {
        List<String> replies = List.of(WRITING, SENDING + "a longer one", SENDING + "backup");
        backups(exchange -> reply(exchange, REPORTED, replies.get(askedRevisions.size() - 1)));
        Ran ran = run();
        assertEquals(0, ran.status(), ran::toString);
        assertTrue(ran.err().contains("trying again after a failure at " + url), ran::toString);
        assertEquals("backup", Files.readString(file));
        assertEquals(List.of("7", "7", "7"), askedRevisions);
    }

    @Test
    void aDashGetsOnlyTheBackupAlsoAfterARetry() {
        backups(exchange -> reply(exchange, REPORTED, askedRevisions.size() == 1 ? WRITING : SENDING + "backup"));

        Ran ran = Ran.with(Map.of(), "", "--cell", url, "--json", "backup", "-");

        assertEquals(0, ran.status(), ran::toString);
        assertEquals("backup", ran.out());
    }

    @Test
    void aDashGetsNoSecondAttemptOnceBytesHaveLeft() {
        backups(exchange -> reply(exchange, REPORTED, SENDING + "bac"));

        Ran ran = Ran.with(Map.of(), "", "--cell", url, "backup", "-");

        assertEquals(3, ran.status(), ran::toString);
        assertEquals("bac", ran.out());
        assertTrue(ran.err().contains("discard the output"), ran::toString);
    }

    @Test
    void commandsThatCannotUseAPipeRefuseADash() {
        for (String command :
                List.of("export /ls/local -", "import - /ls/local", "token ann --add-to -", "certs --dir -")) {
            Ran.with(Map.of(), "", ("--cell " + url + " " + command).split(" ", -1))
                    .failed(2, "./-");
        }
    }

    @Test
    void aReplyThatIsTooShortIsNotKept() throws IOException {
        backups(exchange -> reply(exchange, REPORTED, SENDING + "bac"));
        run("--quiet").failed(3, "it sent 3 of 6 bytes");
        assertEquals("an older one", Files.readString(file));
        assertEquals(List.of(file), files());
    }

    @Test
    void endsWithTheReasonIfEveryCheckpointFails() {
        backups(exchange -> reply(exchange, REPORTED, WRITING + "{\"code\":\"overloaded\",\"detail\":\"no room\"}\n"));
        run("--json").failed(3, "no room");
    }

    @Test
    @Needs(POSIX_MODES)
    void onlyTheOwnerCanReadABackupAtAnyTime() throws IOException {
        Files.delete(file);
        List<String> modes = new CopyOnWriteArrayList<>();
        backups(exchange -> {
            modes.add(mode(files().get(0)));
            reply(exchange, REPORTED, SENDING + "backup");
        });
        run("--quiet").done();
        modes.add(mode(file));
        assertEquals(List.of("rw-------", "rw-------"), modes);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        }
    }

    private void backups(HttpHandler handler) {
        replica.createContext("/v1/cell/checkpoint", exchange -> {
            askedRevisions.add(String.valueOf(exchange.getRequestHeaders().getFirst("Lockservice-Backup-Revision")));
            handler.handle(exchange);
        });
    }

    private static void reply(HttpExchange exchange, String type, String body) throws IOException {
        begin(exchange, type, body);
        exchange.close();
    }

    private static void begin(HttpExchange exchange, String type, String part) throws IOException {
        exchange.getResponseHeaders().add("Lockservice-Replica", "1");
        exchange.getResponseHeaders().add("Content-Type", type);
        exchange.sendResponseHeaders(200, 0);
        send(exchange, part);
    }

    private static void send(HttpExchange exchange, String part) throws IOException {
        exchange.getResponseBody().write(part.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    private String[] arguments(String... options) {
        return Stream.concat(Stream.of("--cell", url, "backup", file.toString()), Stream.of(options))
                .toArray(String[]::new);
    }

    private Ran run(String... options) {
        return Ran.with(Map.of(), "", arguments(options));
    }

    /** Runs the command, and completes {@code shown} once standard error has {@code pattern}. */
    private int runUntil(String pattern, CompletableFuture<Void> shown) {
        ByteArrayOutputStream err = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (Pattern.compile(pattern)
                        .matcher(toString(StandardCharsets.UTF_8))
                        .find()) {
                    shown.complete(null);
                }
            }
        };
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(
                InputStream.nullInputStream(),
                nowhere,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of(),
                false);
        return Ran.statusOf(console, arguments());
    }
}
