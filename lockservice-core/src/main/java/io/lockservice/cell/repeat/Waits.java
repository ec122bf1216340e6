package io.lockservice.cell.repeat;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The waits for locks that outcomes refer to, by ticket. A wait is removed with the last outcome that refers to it. */
public final class Waits implements Table {
    private final TreeMap<Long, Wait> waits = new TreeMap<>();
    private final WireWriter encoded = new WireWriter();
    private long sum;
    private long wording;
    private long heapBytes;

    /**
     * A wait for a lock.
     *
     * @param name the lock's node
     * @param session the session that waits
     * @param references how many outcomes refer to the wait
     * @param ended the reply that ended the wait, or null while its queue entry exists
     */
    public record Wait(
            Name name,
            String session,
            int references,
            @Nullable Reply ended) {}

    /** The wait with this ticket, or null if no outcome refers to it. */
    public @Nullable Wait find(long ticket) {
        return waits.get(ticket);
    }

    /** Adds a reference to a wait that has not ended. */
    public void refer(long ticket, Name name, String session) {
        Wait wait = waits.get(ticket);
        put(
                ticket,
                wait == null
                        ? new Wait(name, session, 1, null)
                        : new Wait(wait.name(), wait.session(), wait.references() + 1, wait.ended()));
    }

    /** Ends a wait with {@code reply}. Does nothing if no outcome refers to the wait. */
    public void end(long ticket, Reply reply) {
        Wait wait = waits.get(ticket);
        if (wait != null) {
            put(ticket, new Wait(wait.name(), wait.session(), wait.references(), reply));
        }
    }

    /** Removes a reference to a wait. */
    public void release(long ticket) {
        Wait wait = waits.get(ticket);
        if (wait != null && wait.references() > 1) {
            put(ticket, new Wait(wait.name(), wait.session(), wait.references() - 1, wait.ended()));
        } else if (wait != null) {
            waits.remove(ticket);
            sum -= hash(ticket, wait);
            heapBytes -= heapBytes(wait);
            wording -= wording(ticket, wait);
        }
    }

    /** Adds or replaces a wait. Also restores what {@link #entries} returned. */
    public void put(long ticket, Wait wait) {
        Wait before = waits.put(ticket, wait);
        heapBytes += heapBytes(wait) - (before == null ? 0 : heapBytes(before));
        sum += hash(ticket, wait) - (before == null ? 0 : hash(ticket, before));
        wording += wording(ticket, wait) - (before == null ? 0 : wording(ticket, before));
    }

    /** All waits, ordered by ticket. */
    public List<Map.Entry<Long, Wait>> entries() {
        return waits.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    /** The part of {@link #sum} that depends on the wording of refusals. */
    public long wording() {
        return wording;
    }

    @Override
    public long recomputedSum() {
        long recomputed = 0;
        for (Map.Entry<Long, Wait> each : waits.entrySet()) {
            recomputed += hash(each.getKey(), each.getValue());
        }
        return recomputed;
    }

    /** The objects of a reply take up to three times as much as its encoding. */
    private long heapBytes(Wait wait) {
        long bytes = 100L + ObjectSizes.of(wait.name()) + ObjectSizes.of(wait.session());
        if (wait.ended() == null) {
            return bytes;
        }
        ReplyCodec.encode(wait.ended(), encoded);
        return bytes + 100 + 3L * encoded.length();
    }

    private long hash(long ticket, Wait wait) {
        return hash(ticket, wait, wait.ended());
    }

    /** The part of the wait's hash that depends on the wording of a refusal. */
    private long wording(long ticket, Wait wait) {
        return wait.ended() instanceof Reply.Failed failed
                ? hash(ticket, wait) - hash(ticket, wait, Outcome.unworded(failed))
                : 0;
    }

    private long hash(long ticket, Wait wait, @Nullable Reply reply) {
        if (reply == null) {
            encoded.clear();
        } else {
            ReplyCodec.encode(reply, encoded);
        }
        Hash64 hash = new Hash64().add(ticket).add(wait.name().path()).add(wait.session());
        return hash.add(wait.references()).add(encoded).value();
    }
}
