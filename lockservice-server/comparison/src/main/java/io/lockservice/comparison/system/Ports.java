package io.lockservice.comparison.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds ports for servers on this machine. */
public final class Ports {
    /** Below the ports of outgoing connections, so that none of these takes the port of a server that restarts. */
    private static final int FIRST = 10_000;

    private static final int BEHIND_LAST = 30_000;

    private Ports() {}

    /** Returns {@code count} ports that nobody uses now. */
    public static List<Integer> free(int count) {
        List<Integer> found = new ArrayList<>();
        while (found.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, BEHIND_LAST);
            if (!found.contains(port) && isFree(port)) {
                found.add(port);
            }
        }
        return found;
    }

    /** The addresses of servers, in the order in which a client tries them. Clients with different numbers begin with different ones. */
    public static List<String> addresses(List<Integer> ports, int client) {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> "127.0.0.1:" + ports.get((client + i) % ports.size()))
                .toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
