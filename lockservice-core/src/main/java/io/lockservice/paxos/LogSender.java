package io.lockservice.paxos;

import static io.lockservice.settings.Setting.BUS_WINDOW_BYTES;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.log.JournalRead;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogWindow;
import io.lockservice.settings.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends chosen entries to lagging peers, from memory or from the journal. The journal holds the chosen values only for slots
 * after the last installed checkpoint that are chosen and on disk.
 */
final class LogSender {
    /** More chunks at a time would hardly be faster. */
    static final int MAX_CHUNKS = 8;

    private final PaxosHost host;
    private final LogWindow log;
    private final int chunkBytes;
    private final int mostChunks;
    private final long retryNanos;
    private final Map<Integer, CatchUpWindow> windows = new HashMap<>();

    LogSender(PaxosHost host, LogWindow log, Settings settings) {
        this.host = host;
        this.log = log;
        this.chunkBytes = settings.getInt(PAXOS_CHUNK_BYTES);
        this.retryNanos = settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000;
        // The bus drops what does not fit into its window, and proposals need the other half.
        this.mostChunks = Math.clamp(settings.getInt(BUS_WINDOW_BYTES) / 2 / chunkBytes, 1, MAX_CHUNKS);
    }

    /**
     * {@code peer} lacks the slots from {@code fromSlot} on.
     *
     * @param installedSlot up to this slot the journal may hold values that were not chosen
     */
    void serve(int peer, long fromSlot, long installedSlot, long nowNanos) {
        CatchUpWindow window = windows.computeIfAbsent(peer, _ -> new CatchUpWindow(mostChunks));
        window.asked(fromSlot, retryNanos + host.lines().delayNanos(peer), nowNanos);
        if (fromSlot > log.chosenSlot()) {
            // The answer tells the peer how far this replica is.
            send(peer, window, List.of());
        }
        while (window.room() > 0 && window.nextSlot() <= log.chosenSlot()) {
            List<LogEntry> entries = log.chosenFrom(window.nextSlot(), chunkBytes);
            if (entries != null) {
                send(peer, window, entries);
            } else if (window.nextSlot() <= installedSlot) {
                host.offerCheckpoint(peer, window.nextSlot());
                return;
            } else {
                read(peer, window);
                return;
            }
        }
    }

    private void read(int peer, CatchUpWindow window) {
        int maxBytes = window.room() * chunkBytes;
        window.reading(true);
        host.readLog(new JournalRead(peer, window.nextSlot(), log.durableSlot(), maxBytes));
    }

    /**
     * Sends a lagging peer what was read from the journal, but only slots that were chosen and on disk before the read.
     * For a later slot the read may have returned a value that this replica accepted before it learned the chosen one.
     */
    void logRead(JournalRead read, List<LogEntry> entries) {
        CatchUpWindow window = windows.get(read.peer());
        if (window == null || window.nextSlot() != read.fromSlot()) {
            return;
        }
        window.reading(false);
        if (entries.isEmpty()) {
            host.offerCheckpoint(read.peer(), read.fromSlot());
        } else {
            sendInChunks(
                    read.peer(),
                    window,
                    entries.stream()
                            .takeWhile(entry -> entry.slot() <= read.throughSlot())
                            .toList());
        }
    }

    private void sendInChunks(int peer, CatchUpWindow window, List<LogEntry> chosen) {
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < chosen.size(); i++) {
            int length = chosen.get(i).value().length();
            if (i > first && bytes + length > chunkBytes) {
                send(peer, window, chosen.subList(first, i));
                first = i;
                bytes = 0;
            }
            bytes += length;
        }
        send(peer, window, chosen.subList(first, chosen.size()));
    }

    private void send(int peer, CatchUpWindow window, List<LogEntry> chunk) {
        if (!chunk.isEmpty()) {
            window.sent(chunk.getLast().slot());
        }
        host.send(peer, new PaxosMessage.ChosenEntries(chunk, log.chosenSlot()));
    }
}
