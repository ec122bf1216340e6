package io.lockservice.paxos;

import io.lockservice.log.LogEntry;
import io.lockservice.log.LogWindow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends chosen entries to lagging peers, from memory or from the journal. The journal holds the chosen values only for slots
 * after the last installed checkpoint that are chosen and on disk.
 */
final class LogDonor {
    private final PaxosHost host;
    private final LogWindow log;
    private final int chunkBytes;
    private final Map<Integer, CatchUpWindow> windows = new HashMap<>();
    /** The reads of the journal that are in progress, by peer. */
    private final Map<Integer, JournalRead> journalReads = new HashMap<>();

    /**
     * A read of the journal for a peer.
     *
     * @param fromSlot the first slot that the peer lacks
     * @param throughSlot up to this slot the journal held the chosen values when the read began
     */
    private record JournalRead(long fromSlot, long throughSlot) {}

    LogDonor(PaxosHost host, LogWindow log, int chunkBytes) {
        this.host = host;
        this.log = log;
        this.chunkBytes = chunkBytes;
    }

    /**
     * {@code peer} lacks the slots from {@code fromSlot} on.
     *
     * @param installedSlot up to this slot the journal may hold values that were not chosen
     */
    void serve(int peer, long fromSlot, long installedSlot) {
        CatchUpWindow window = windows.computeIfAbsent(peer, first -> new CatchUpWindow());
        boolean follows = window.follows(fromSlot);
        if (fromSlot > log.chosenSlot()) {
            // The answer tells the peer how far this replica is.
            send(peer, List.of());
        } else if (!follows || !journalReads.containsKey(peer)) {
            fill(peer, window, installedSlot);
        }
    }

    private void fill(int peer, CatchUpWindow window, long installedSlot) {
        while (window.room() > 0 && window.nextSlot() <= log.chosenSlot()) {
            List<LogEntry> entries = log.chosenFrom(window.nextSlot(), chunkBytes);
            if (entries != null) {
                send(peer, entries);
            } else if (window.nextSlot() <= installedSlot) {
                host.offerCheckpoint(peer, window.nextSlot());
                return;
            } else {
                read(peer, window.nextSlot(), window.room() * chunkBytes);
                return;
            }
        }
    }

    private void read(int peer, long fromSlot, int maxBytes) {
        journalReads.merge(
                peer,
                new JournalRead(fromSlot, log.durableSlot()),
                (before, now) -> new JournalRead(fromSlot, Math.min(before.throughSlot, now.throughSlot)));
        host.readLog(peer, fromSlot, maxBytes);
    }

    /**
     * Sends a lagging peer what was read from the journal, but only slots that were chosen and on disk before the read.
     * For a later slot the read may have returned a value that this replica accepted before it learned the chosen one.
     */
    void logRead(int peer, List<LogEntry> entries) {
        JournalRead read = journalReads.remove(peer);
        if (read == null) {
            return;
        }
        if (entries.isEmpty()) {
            host.offerCheckpoint(peer, read.fromSlot);
        } else {
            sendInChunks(
                    peer,
                    entries.stream()
                            .takeWhile(entry -> entry.slot() <= read.throughSlot)
                            .toList());
        }
    }

    private void sendInChunks(int peer, List<LogEntry> chosen) {
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < chosen.size(); i++) {
            int length = chosen.get(i).value().length();
            if (i > first && bytes + length > chunkBytes) {
                send(peer, chosen.subList(first, i));
                first = i;
                bytes = 0;
            }
            bytes += length;
        }
        send(peer, chosen.subList(first, chosen.size()));
    }

    private void send(int peer, List<LogEntry> chunk) {
        host.send(peer, new PaxosMessage.ChosenEntries(chunk, log.chosenSlot()));
        CatchUpWindow window = windows.get(peer);
        if (window != null && !chunk.isEmpty()) {
            window.sent(chunk.get(0).slot(), chunk.get(chunk.size() - 1).slot());
        }
    }
}
