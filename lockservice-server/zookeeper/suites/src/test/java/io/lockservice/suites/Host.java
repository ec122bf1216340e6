package io.lockservice.suites;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connection of a process that runs Curator's tests to its {@link Worker}. */
public final class Host {
    private static @Nullable Host connected;

    private final Socket socket;
    private final BufferedReader in;

    private Host(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    static synchronized void connect(int port) throws IOException {
        connected = new Host(port);
    }

    /** Sends a request and returns the reply. Ends this process if the host has gone. */
    public static synchronized String ask(Object... fields) {
        Host host = Objects.requireNonNull(connected, "only SuitesTest can run Curator's tests");
        String line = Stream.of(fields)
                .map(field -> field.toString().replaceAll("\\s+", " "))
                .collect(Collectors.joining("\t", "", "\n"));
        try {
            host.socket.getOutputStream().write(line.getBytes(UTF_8));
            String reply = host.in.readLine();
            if (reply == null) {
                Runtime.getRuntime().halt(0);
            } else if (!reply.startsWith("error")) {
                return reply;
            }
            throw new IllegalStateException(reply);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
