package io.lockservice.suites;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.process.Kdc;
import io.lockservice.process.Programs;
import io.lockservice.suites.Results.State;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Starts a process that runs the tests of one group, and serves it. The process sends lines of fields with tabs between them. The reply
 * is one line, which starts with {@code error} if the request has failed.
 *
 * <pre>
 * found TEST                  true if the process is to run the test
 * begin TEST
 * end STATE MESSAGE           the test has PASSED or FAILED, or was SKIPPED
 * done                        the process has run all tests
 * cell REPLICAS EMPTY_KEEP_MS JAAS_FILE SUPERUSER
 *                             starts a cell; the reply is its number. The last two fields may be empty
 * kdc DIRECTORY               starts kazoo's Kerberos realm, with krb5.conf, server.keytab and client.keytab in the directory
 * start CELL REPLICA PORT     the reply is the port
 * kill CELL REPLICA
 * close CELL
 * </pre>
 */
final class Worker {
    private final Vertx vertx;
    private final Group group;
    private final Results results;
    private final Path log;
    private final Map<Integer, Ensemble> cells = new HashMap<>();
    private @Nullable Kdc kdc;
    private int lastCell;
    private @Nullable String running;
    private long beganNanos;
    private boolean hasEndedTest;

    Worker(Vertx vertx, Group group, Results results, Path log) {
        this.vertx = vertx;
        this.group = group;
        this.results = results;
        this.log = log;
    }

    /** Returns whether a test has ended. If none has, another worker would get no further. */
    boolean run() throws IOException, InterruptedException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> command = new ArrayList<>(group.command());
            command.add(String.valueOf(listener.getLocalPort()));
            Process process = Programs.withoutUsersJvmOptions(new ProcessBuilder(command))
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(log.toFile()))
                    .start();
            // A process that cannot start must not keep us waiting.
            var _ = process.onExit().thenRun(() -> close(listener));
            listener.setSoTimeout((int) group.limit().toMillis());
            try (Socket socket = listener.accept()) {
                serve(socket);
            } catch (IOException broken) {
                // Outside a test, the whole group has failed.
                end(Objects.requireNonNullElse(running, group.name()), State.FAILED, broken + "; see " + log);
            } finally {
                process.destroyForcibly().waitFor();
                cells.values().forEach(Ensemble::close);
                if (kdc != null) {
                    kdc.close();
                }
            }
        }
        return hasEndedTest;
    }

    private static void close(ServerSocket listener) {
        try {
            listener.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void serve(Socket socket) throws IOException, InterruptedException {
        socket.setSoTimeout((int) group.limit().toMillis());
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        for (String line = in.readLine(); !"done".equals(line); line = in.readLine()) {
            if (line == null) {
                throw new IOException("the process has ended early");
            }
            String reply;
            try {
                reply = answer(line.split("\t", -1));
            } catch (RuntimeException | AssertionError failed) {
                reply = "error " + failed.toString().replaceAll("\\s+", " ");
            }
            socket.getOutputStream().write((reply + "\n").getBytes(UTF_8));
        }
    }

    private String answer(String[] fields) throws IOException, InterruptedException {
        switch (fields[0]) {
            case "found" -> {
                return String.valueOf(results.found(group, fields[1]));
            }
            case "begin" -> {
                running = fields[1];
                beganNanos = System.nanoTime();
            }
            case "end" -> end(Objects.requireNonNull(running), State.valueOf(fields[1]), fields[2]);
            case "cell" -> {
                cells.put(
                        ++lastCell,
                        new Ensemble(
                                vertx, Integer.parseInt(fields[1]), Long.parseLong(fields[2]), fields[3], fields[4]));
                return String.valueOf(lastCell);
            }
            case "kdc" -> {
                kdc = new Kdc(Path.of(fields[1]), "KAZOOTEST.ORG");
                kdc.add("zookeeper/127.0.0.1", "server.keytab");
                kdc.add("client", "client.keytab");
            }
            case "start" -> {
                return String.valueOf(cell(fields[1]).start(Integer.parseInt(fields[2]), Integer.parseInt(fields[3])));
            }
            case "kill" -> cell(fields[1]).kill(Integer.parseInt(fields[2]));
            case "close" -> {
                cell(fields[1]).close();
                cells.remove(Integer.valueOf(fields[1]));
            }
            default -> throw new IllegalArgumentException("there is no request " + fields[0]);
        }
        return "";
    }

    private Ensemble cell(String number) {
        return Objects.requireNonNull(cells.get(Integer.valueOf(number)), "the cell is closed");
    }

    private void end(String test, State state, String message) throws IOException {
        long tookMs = running == null ? 0 : (System.nanoTime() - beganNanos) / 1_000_000;
        results.ended(group, test, state, tookMs, message);
        hasEndedTest |= running != null;
        running = null;
    }
}
