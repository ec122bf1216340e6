package io.lockservice.cell.repeat;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.collect.AscendingMap;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The waits for locks that outcomes refer to, by ticket. A wait is removed with the last outcome that refers to it. */
public final class Waits implements Table {
    private final AscendingMap<Stored> waits = new AscendingMap<>();
    private final DeferredHashes<Stored> hashes = new DeferredHashes<>(this::countHash);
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

    private static final class Stored extends DeferredHashes.Entry {
        private final long ticket;
        private final Wait wait;
        private final long heapBytes;

        Stored(long ticket, Wait wait, long heapBytes) {
            this.ticket = ticket;
            this.wait = wait;
            this.heapBytes = heapBytes;
        }
    }

    /** The wait with this ticket, or null if no outcome refers to it. */
    public @Nullable Wait find(long ticket) {
        Stored stored = waits.get(ticket);
        return stored == null ? null : stored.wait;
    }

    /** Adds a reference to a wait that has not ended. */
    public void refer(long ticket, Name name, String session) {
        Wait wait = find(ticket);
        put(
                ticket,
                wait == null
                        ? new Wait(name, session, 1, null)
                        : new Wait(wait.name(), wait.session(), wait.references() + 1, wait.ended()));
    }

    /** Ends a wait with {@code reply}. Does nothing if no outcome refers to the wait. */
    public void end(long ticket, Reply reply) {
        Wait wait = find(ticket);
        if (wait != null) {
            put(ticket, new Wait(wait.name(), wait.session(), wait.references(), reply));
        }
    }

    /** Removes a reference to a wait. */
    public void release(long ticket) {
        Wait wait = find(ticket);
        if (wait != null && wait.references() > 1) {
            put(ticket, new Wait(wait.name(), wait.session(), wait.references() - 1, wait.ended()));
        } else {
            subtract(waits.remove(ticket));
        }
    }

    /** Adds or replaces a wait. Also restores what {@link #entries} returned. */
    public void put(long ticket, Wait wait) {
        Stored stored = new Stored(ticket, wait, heapBytes(wait));
        subtract(waits.put(ticket, stored));
        heapBytes += stored.heapBytes;
        hashes.add(stored, stored.heapBytes > Outcome.LARGE_BYTES);
    }

    private void subtract(@Nullable Stored removed) {
        if (removed != null) {
            heapBytes -= removed.heapBytes;
            hashes.remove(removed);
        }
    }

    private void countHash(Stored stored, int sign) {
        sum += sign * hash(stored.ticket, stored.wait);
        wording += sign * wording(stored.ticket, stored.wait);
    }

    /** All waits, ordered by ticket. */
    public List<Map.Entry<Long, Wait>> entries() {
        return waits.values().stream()
                .map(each -> Map.entry(each.ticket, each.wait))
                .toList();
    }

    @Override
    public long sum() {
        hashes.finish();
        return sum;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    /** The part of {@link #sum} that depends on the wording of refusals. */
    public long wording() {
        hashes.finish();
        return wording;
    }

    @Override
    public long recomputedSum() {
        long recomputed = 0;
        for (Map.Entry<Long, Wait> each : entries()) {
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
