package io.lockservice.comparison.registry;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks servers for the addresses of a name, by UDP, as fast as they answer. */
final class DnsLookups {
    private static final int OPEN_AT_EACH_SERVER = 16;
    private static final int ANSWER_COUNT_AT = 7;

    private DnsLookups() {}

    /** Returns how many replies with {@code addresses} records came until {@code endNanos}. Fails at any other reply. */
    static int count(List<Integer> ports, String name, int addresses, long endNanos) {
        byte[] query = query(name);
        return ports.stream()
                .map(port -> CompletableFuture.supplyAsync(
                        () -> count(port, query, addresses, endNanos), task -> new Thread(task).start()))
                .toList()
                .stream()
                .mapToInt(CompletableFuture::join)
                .sum();
    }

    /** A query for A records that offers 1,232 bytes by EDNS. */
    private static byte[] query(String name) {
        Buffer query = Buffer.buffer(new byte[] {0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 1});
        for (String label : name.split("\\.", -1)) {
            query.appendByte((byte) label.length()).appendString(label);
        }
        query.appendBytes(new byte[] {0, 0, 1, 0, 1});
        return query.appendBytes(new byte[] {0, 0, 41})
                .appendShort((short) 1_232)
                .appendBytes(new byte[6])
                .getBytes();
    }

    private static int count(int port, byte[] query, int addresses, long endNanos) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(500);
            byte[] reply = new byte[2_000];
            int replies = 0;
            int missing = OPEN_AT_EACH_SERVER;
            while (System.nanoTime() - endNanos < 0) {
                for (; missing > 0; missing--) {
                    socket.send(new DatagramPacket(query, query.length));
                }
                try {
                    socket.receive(new DatagramPacket(reply, reply.length));
                } catch (SocketTimeoutException lost) {
                    missing = OPEN_AT_EACH_SERVER;
                    continue;
                }
                if (reply[ANSWER_COUNT_AT] != addresses) {
                    throw new IOException(
                            "a DNS reply has " + reply[ANSWER_COUNT_AT] + " addresses instead of " + addresses);
                }
                replies++;
                missing = 1;
            }
            return replies;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
