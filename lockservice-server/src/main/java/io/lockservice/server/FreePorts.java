package io.lockservice.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports for the test kit and for tests. They are free for TCP and UDP, and below the range that operating systems use for
 * outgoing connections, because such a connection could take the port of a replica that is stopped for a while.
 *
 * <p>Another test must not take that port either, in this process or in another one. So only even ports are used, and a socket on
 * the next odd port marks each as taken. Thread-safe.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int BEHIND_LAST = 30_000;

    private static final int ATTEMPTS = 10_000;

    /** Only the ports that were found last stay marked. A replica has three. */
    private static final int MARKS_KEPT = 150;

    private static final Deque<DatagramSocket> MARKS = new ArrayDeque<>();

    private FreePorts() {}

    /** Returns {@code count} ports that are free now. A program that does not use this class may still take one. */
    public static List<Integer> take(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int attempt = 0; ports.size() < count; attempt++) {
            if (attempt == ATTEMPTS) {
                throw new IllegalStateException(
                        "no port from " + FIRST + " to " + BEHIND_LAST + " is free; run fewer tests at once");
            }
            int port = 2 * ThreadLocalRandom.current().nextInt(FIRST / 2, BEHIND_LAST / 2);
            if (claim(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    /** Marks {@code port} as taken. Returns false if it is in use or has a mark already. */
    static synchronized boolean claim(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try {
            // Reserve the port by binding the next one, and only then test it. Otherwise the test could occupy a port
            // just when the replica of another process wants to bind it.
            DatagramSocket mark = new DatagramSocket(port + 1, loopback);
            try {
                new ServerSocket(port, 1, loopback).close();
                new DatagramSocket(port, loopback).close();
            } catch (IOException e) {
                mark.close();
                throw e;
            }
            MARKS.add(mark);
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("no free ports were found", e);
        }
        if (MARKS.size() > MARKS_KEPT) {
            MARKS.remove().close();
        }
        return true;
    }
}
