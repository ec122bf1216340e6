package io.lockservice.log;

import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of the log that is in memory: all accepted entries after the chosen prefix, chosen entries that are not yet
 * on this replica's disk, and a limited number of older chosen entries for lagging peers. The journal holds the rest.
 */
public final class LogWindow {
    /**
     * The bytes of log that stay in memory even if no peer is known to lack them, because a follower can become the leader.
     * With a larger value, the garbage collector would copy every entry before it is dropped.
     */
    static final long SPARE_BYTES = 1 << 20;

    private final TreeMap<Long, LogEntry> entries = new TreeMap<>();
    private final long configuredBytes;
    private long boundBytes;
    private long chosenSlot;
    private long durableSlot;
    private long chosenBytes;
    private long aheadBytes;
    private long peersSlot = Long.MAX_VALUE;

    /** An empty window that keeps up to {@code boundBytes} of chosen values that are already on disk, if peers lack them. */
    public LogWindow(long boundBytes) {
        this.configuredBytes = boundBytes;
        this.boundBytes = boundBytes;
    }

    /** Keeps at most {@code bytes} for peers, because the heap has no room for more. They get the rest from the journal. */
    public void limit(long bytes) {
        boundBytes = Math.min(configuredBytes, Math.max(SPARE_BYTES, bytes));
    }

    /** How much is kept for peers at most, by the settings and by {@link #limit}. */
    public long boundBytes() {
        return boundBytes;
    }

    /** A checkpoint covers everything up to {@code slot}, so the log starts after it. The window must be empty. */
    public void startAt(long slot) {
        Check.that(entries.isEmpty() && chosenSlot == 0, "a log starts once");
        chosenSlot = slot;
    }

    /** Removes the entries up to {@code slot}, which a checkpoint now covers. {@code slot} is after the chosen prefix. */
    public void installed(long slot) {
        Check.that(slot > chosenSlot, "a checkpoint is ahead of the log it replaces", slot, chosenSlot);
        entries.headMap(slot, true).clear();
        chosenSlot = slot;
        chosenBytes = 0;
        aheadBytes = entries.values().stream()
                .mapToLong(entry -> entry.value().length())
                .sum();
    }

    /** The last slot of the chosen prefix: every slot up to this one is chosen. 0 if none is. */
    public long chosenSlot() {
        return chosenSlot;
    }

    /** Every slot up to this one is chosen and known to be on this replica's disk. */
    public long durableSlot() {
        return durableSlot;
    }

    /** Records that every slot up to {@code slot} is chosen and on this replica's disk. */
    public void noteDurable(long slot) {
        durableSlot = Math.max(durableSlot, slot);
        forgetOldest();
    }

    /** A peer may lack the entries after {@code slot}. {@link Long#MAX_VALUE} if this replica knows of no such peer. */
    public void keepForPeersAfter(long slot) {
        peersSlot = slot;
        forgetOldest();
    }

    /** Keeps chosen entries until they are on disk: the journal may still return an older value for their slots. */
    private void forgetOldest() {
        while (holdsTooMuch() && entries.firstKey() < chosenSlot && entries.firstKey() <= durableSlot) {
            chosenBytes -= entries.pollFirstEntry().getValue().value().length();
        }
    }

    private boolean holdsTooMuch() {
        return chosenBytes > boundBytes || (chosenBytes > SPARE_BYTES && entries.firstKey() <= peersSlot);
    }

    /** The highest slot with an entry, chosen or not, or the end of the chosen prefix if no entry follows it. */
    public long lastSlot() {
        return entries.isEmpty() ? chosenSlot : Math.max(chosenSlot, entries.lastKey());
    }

    /** Total size of the values after the chosen prefix. */
    public long aheadBytes() {
        return aheadBytes;
    }

    /** The entry of a slot, or null if it is not in memory. */
    public @Nullable LogEntry get(long slot) {
        return entries.get(slot);
    }

    /** Stores an entry after the chosen prefix. Replaces an earlier entry for the same slot. */
    public void accept(LogEntry entry) {
        Check.that(entry.slot() > chosenSlot, "a chosen slot is not accepted again", entry.slot(), chosenSlot);
        LogEntry before = entries.put(entry.slot(), entry);
        aheadBytes +=
                entry.value().length() - (before == null ? 0L : before.value().length());
    }

    /** Marks the slot after the chosen prefix as chosen, with the entry that is in memory, and returns that entry. */
    public LogEntry choose() {
        LogEntry entry = Check.present(entries.get(chosenSlot + 1), "a chosen slot has an entry");
        chosenSlot++;
        aheadBytes -= entry.value().length();
        chosenBytes += entry.value().length();
        forgetOldest();
        return entry;
    }

    /**
     * Chosen entries for consecutive slots from {@code fromSlot} on, up to {@code maxBytes} but at least one. Returns
     * null if the first of them is no longer in memory, and an empty list if it is not chosen yet.
     */
    public @Nullable List<LogEntry> chosenFrom(long fromSlot, int maxBytes) {
        if (fromSlot > chosenSlot) {
            return List.of();
        }
        return entries.containsKey(fromSlot) ? take(fromSlot, chosenSlot, maxBytes) : null;
    }

    /**
     * Accepted entries after the chosen prefix, from {@code fromSlot} on, up to {@code maxBytes} but at least one if
     * there is one.
     */
    public List<LogEntry> acceptedFrom(long fromSlot, int maxBytes) {
        return take(Math.max(fromSlot, chosenSlot + 1), Long.MAX_VALUE, maxBytes);
    }

    private List<LogEntry> take(long fromSlot, long throughSlot, int maxBytes) {
        List<LogEntry> taken = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : entries.tailMap(fromSlot).values()) {
            bytes += entry.value().length();
            if (entry.slot() > throughSlot || (bytes > maxBytes && !taken.isEmpty())) {
                break;
            }
            taken.add(entry);
        }
        return taken;
    }
}
