package io.lockservice.server.bus;

import io.lockservice.server.bus.PeerGate.Lane;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait for the connection to a peer, which accepts one envelope at a time. If the network is slow, they
 * are sent by {@link Lane}. A retransmitted message replaces the original if that is still waiting, because
 * retransmissions would otherwise fill the network. Not thread-safe.
 */
final class SendQueue {
    private final Map<Object, Waiting> waiting = new LinkedHashMap<>();
    private long bytes;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Waiting(byte[] message, Lane lane) {}

    /**
     * Adds a message.
     *
     * @param subject equal for all transmissions of the same message, or null if it is never sent again
     * @return whether the message replaced an earlier transmission
     */
    boolean add(byte[] message, Lane lane, @Nullable Object subject) {
        Waiting replaced = waiting.put(subject == null ? new Object() : subject, new Waiting(message, lane));
        bytes += message.length - (replaced == null ? 0 : replaced.message.length);
        return replaced != null;
    }

    /** The total size of the waiting messages. */
    long bytes() {
        return bytes;
    }

    /**
     * Removes and returns messages of up to {@code mostBytes}, but at least one if there is any. Keeps their order if
     * all of them fit.
     */
    List<byte[]> take(int mostBytes) {
        List<byte[]> taken = new ArrayList<>();
        long takenBytes = 0;
        if (bytes > mostBytes) {
            takenBytes = take(Lane.URGENT, mostBytes, taken, takenBytes);
            takenBytes = take(Lane.BULK, mostBytes, taken, takenBytes);
        }
        take(null, mostBytes, taken, takenBytes);
        return taken;
    }

    /** Takes messages of one lane, or of all if {@code only} is null. Returns the total size of {@code taken}. */
    private long take(@Nullable Lane only, int mostBytes, List<byte[]> taken, long before) {
        long takenBytes = before;
        for (Iterator<Waiting> all = waiting.values().iterator(); all.hasNext(); ) {
            Waiting next = all.next();
            if (only != null && next.lane != only) {
                continue;
            }
            if (!taken.isEmpty() && takenBytes + next.message.length > mostBytes) {
                break;
            }
            all.remove();
            bytes -= next.message.length;
            takenBytes += next.message.length;
            taken.add(next.message);
        }
        return takenBytes;
    }

    /** Drops all messages and returns their number. */
    int clear() {
        int dropped = waiting.size();
        waiting.clear();
        bytes = 0;
        return dropped;
    }
}
