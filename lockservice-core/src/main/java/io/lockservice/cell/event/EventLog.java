package io.lockservice.cell.event;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest events. They are part of the replicated state, so every replica has the same ones, even after a restart. A client
 * can continue to read them at any replica.
 *
 * <p>Events are dropped in blocks of 1,024, counted since the cell began, so that every replica drops the same ones. At least 100,000 are
 * kept, unless they exceed their share of the heap. Long names and ACLs of znodes end a block early, because the newest block is never
 * dropped.
 */
public final class EventLog implements Table {
    /** At least this many events are kept, unless they take more than their share of the heap. */
    public static final int KEPT = 100_000;

    /** Events are dropped in blocks of this size. A full block never changes. */
    private static final int BLOCK = 1_024;

    /**
     * A block also ends once its {@linkplain #longChars long texts} have this many characters. The open block and the newest full one are
     * never dropped, and a thousand such texts would fill a small heap for good.
     */
    private static final int MAX_LONG_CHARS = 256 << 10;

    private final HeapLimit limit;
    private final ArrayDeque<EventBlock> full = new ArrayDeque<>();
    private final ProtectedDeletions deletions = new ProtectedDeletions();
    private final EventBlock.Builder open = new EventBlock.Builder();
    /** The block that was read last, with its events. Thousands of streams read the same block after a write. */
    private @Nullable Decoded decoded;

    private long openBytes;
    private int openLongChars;
    private long fullBytes;
    private long count;
    private int kept;
    private EventPosition dropped = EventPosition.START;
    private long sum;

    private record Decoded(EventBlock block, List<Event> events) {}

    /** An empty log that keeps to its share of {@code limit}. */
    public EventLog(HeapLimit limit) {
        this.limit = limit;
    }

    /** The whole log at one moment. Immutable. */
    public static final class Copy {
        private final Header header;
        private final List<EventBlock> full;
        private final List<Event> open;

        private Copy(Header header, List<EventBlock> full, List<Event> open) {
            this.header = header;
            this.full = full;
            this.open = open;
        }

        /** What was dropped before the events. */
        public Header header() {
            return header;
        }

        /** Passes on the events in ascending order. */
        public void forEach(Consumer<Event> sink) {
            full.forEach(block -> block.events().forEach(sink));
            open.forEach(sink);
        }

        /**
         * Passes on the full blocks as they are encoded, each with the number of its events, and then the remaining events. That is
         * much quicker than {@link #forEach}. The arrays must not be changed.
         */
        public void inBlocks(ObjIntConsumer<byte[]> blocks, Consumer<Event> remaining) {
            full.forEach(block -> blocks.accept(block.bytes(), block.count()));
            open.forEach(remaining);
        }
    }

    /**
     * The events that were dropped.
     *
     * @param droppedCount how many there were
     * @param dropped position of the last one
     */
    public record Header(long droppedCount, EventPosition dropped) {
        /** A hash of both fields, for the digest. */
        public long hash() {
            return new Hash64()
                    .add(droppedCount)
                    .add(dropped.revision())
                    .add(dropped.index())
                    .value();
        }
    }

    /** Adds the events of one command, which must come after all others. */
    public void add(List<Event> events) {
        for (Event event : events) {
            open.add(event);
            index(event);
            count++;
            kept++;
            openBytes += ObjectSizes.of(event);
            openLongChars += longChars(event);
            if (count % BLOCK == 0 || openLongChars >= MAX_LONG_CHARS) {
                addFull(open.build());
                clearOpen();
            }
        }
    }

    private void clearOpen() {
        open.clear();
        openBytes = 0;
        openLongChars = 0;
    }

    /** A deletion hides only earlier revisions. Leaving out the others makes the index the same after a restart. */
    private void index(Event event) {
        if (event.revision() > dropped.revision()) {
            deletions.note(event);
        }
    }

    public ProtectedDeletions deletions() {
        return deletions;
    }

    /** The length of what only {@link io.lockservice.wire.Feature#LARGE_ZNODES} allows. So the blocks of earlier logs stay as they are. */
    private static int longChars(Event event) {
        String name = event.name();
        Ledger ledger = event.stat() == null ? null : event.stat().ledger();
        int attributes = ledger == null ? 0 : Ledger.chars(ledger.attributes());
        return (name != null && new Name(name).isLong() ? name.length() : 0)
                + (attributes > Ledger.MAX_ATTRIBUTE_CHARS ? attributes : 0);
    }

    private void addFull(EventBlock block) {
        full.add(block);
        sum += block.sum();
        fullBytes += block.weight();
        trim();
    }

    /** Drops the oldest events if there are too many. The newest block always stays, so that clients can follow the changes. */
    public void trim() {
        while (full.size() > 1 && (kept - full.getFirst().count() >= KEPT || fullBytes > limit.shareBytes())) {
            EventBlock oldest = full.removeFirst();
            kept -= oldest.count();
            dropped = oldest.last();
            deletions.forgetThrough(dropped.revision());
            sum -= oldest.sum();
            fullBytes -= oldest.weight();
        }
    }

    private long droppedCount() {
        return count - kept;
    }

    /** The position of the last dropped event. Reads can start there, but not earlier. */
    public EventPosition dropped() {
        return dropped;
    }

    /**
     * The result of a read.
     *
     * @param events the matching events, in order; a revision is split only if it does not fit into a page
     * @param end where the next read continues; after all events of its revision, unless that was split
     * @param complete whether there is nothing after {@code end} now
     */
    public record Page(List<Event> events, EventPosition end, boolean complete) {}

    /**
     * Reads the events after {@code after}, which must not be before {@link #dropped}. Stops at the end of the revision in
     * which {@code limit} events have matched, {@code lookAt} have been examined, or the page is full. Stops within a
     * revision only before the reply would exceed its limit.
     */
    public Page read(EventPosition after, Predicate<Event> wanted, int limit, int lookAt) {
        Check.that(dropped.compareTo(after) <= 0, "what is read must still be there");
        List<Event> found = new ArrayList<>();
        EventPosition end = after;
        int looked = 0;
        long bytes = 0;
        int whole = 0;
        Iterator<List<Event>> blocks = behind(after);
        while (blocks.hasNext()) {
            List<Event> block = blocks.next();
            for (int i = firstBehind(after, block); i < block.size(); i++) {
                Event event = block.get(i);
                boolean begins = event.revision() != end.revision();
                if (begins && (found.size() >= limit || looked >= lookAt || bytes >= ReplySize.PAGE_BYTES)) {
                    return new Page(List.copyOf(found), end.wholeRevision(), false);
                }
                if (begins) {
                    whole = found.size();
                }
                looked++;
                if (wanted.test(event)) {
                    bytes += ReplySize.of(event);
                    if (bytes > ReplySize.MOST_BYTES) {
                        return whole == 0
                                ? new Page(List.copyOf(found), end, false)
                                : new Page(
                                        List.copyOf(found.subList(0, whole)),
                                        EventPosition.after(found.get(whole - 1).revision()),
                                        false);
                    }
                    found.add(event);
                }
                end = new EventPosition(event.revision(), event.index());
            }
        }
        return new Page(List.copyOf(found), looked == 0 ? after : end.wholeRevision(), true);
    }

    private static int firstBehind(EventPosition after, List<Event> block) {
        int low = 0;
        int high = block.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (after.isAtOrBehind(block.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The blocks with events after {@code after}, decoded one at a time. */
    private Iterator<List<Event>> behind(EventPosition after) {
        Stream<List<Event>> blocks =
                full.stream().filter(block -> block.last().compareTo(after) > 0).map(this::decode);
        return Stream.concat(blocks, Stream.of(open.events())).iterator();
    }

    private List<Event> decode(EventBlock block) {
        if (decoded == null || decoded.block() != block) {
            decoded = new Decoded(block, block.events());
        }
        return decoded.events();
    }

    /** Drops all events. Everything up to {@code revision} counts as dropped, so that clients notice the gap. */
    public void forgetThrough(long revision) {
        full.clear();
        deletions.forgetThrough(revision);
        clearOpen();
        kept = 0;
        fullBytes = 0;
        sum = 0;
        // Round up, so that the next event starts a new block.
        count = (count + BLOCK - 1) / BLOCK * BLOCK;
        dropped = new EventPosition(revision, Integer.MAX_VALUE);
    }

    /** The current log. Copies only references. */
    public Copy copy() {
        return new Copy(header(), List.copyOf(full), List.copyOf(open.events()));
    }

    /** Restores the header, before the events are {@linkplain #add added}. */
    public void restore(Header header) {
        count = header.droppedCount();
        dropped = header.dropped();
    }

    /** Restores the next block of {@link Copy#inBlocks}. Throws {@link WireException} if it is damaged or out of place. */
    public void restoreBlock(byte[] encoded) {
        EventBlock block = EventBlock.read(encoded, this::index);
        long room = BLOCK - count % BLOCK;
        if (!open.events().isEmpty()
                || block.count() > room
                || (block.count() < room && block.weight() < MAX_LONG_CHARS)) {
            throw new WireException("a block of " + block.count() + " events does not fit after event " + count);
        }
        count += block.count();
        kept += block.count();
        addFull(block);
    }

    private Header header() {
        return new Header(droppedCount(), dropped);
    }

    @Override
    public long sum() {
        return sum + open.sum() + header().hash();
    }

    @Override
    public long heapBytes() {
        return fullBytes + openBytes + deletions.heapBytes();
    }

    @Override
    public long recomputedSum() {
        long[] recomputed = {header().hash()};
        copy().forEach(event -> recomputed[0] += hash(event));
        return recomputed[0];
    }

    /** What a block of {@link Copy#inBlocks} adds to {@link #sum}. Throws {@link WireException} if it is damaged. */
    public static long hashOfBlock(byte[] encoded) {
        return EventBlock.read(encoded, _ -> {}).sum();
    }

    /** A hash of an event. */
    public static long hash(Event event) {
        Hash64 hash = new Hash64()
                .add(event.revision())
                .add(event.index())
                .add(event.type().name());
        hash.add(event.name() == null ? "" : event.name());
        hash.add(event.session() == null ? "" : event.session()).add(event.token());
        if (event.readAcl() != null) {
            hash.add(event.readAcl());
        }
        if (event.time() != 0) {
            hash.add(event.time())
                    .add(Objects.requireNonNullElse(event.principal(), ""))
                    .add(Objects.requireNonNullElse(event.client(), ""));
        }
        if (event.stat() != null) {
            hash.add(event.stat().instance()).add(event.stat().modifiedRevision());
            hash.add(event.stat().contentGeneration()).add(event.stat().childGeneration());
            hash.add(event.stat().checksum()).add(event.stat().lockGeneration());
            hash.add(event.stat().aclGeneration()).add(event.stat().childCount());
        }
        return hash.value();
    }
}
