package io.lockservice.paxos;

import io.lockservice.log.Configuration;
import io.lockservice.log.JournalRead;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Records what a part of consensus requests from its replica. The journal syncs at once, unless a test delays it. */
final class RecordingHost implements PaxosHost {
    final List<PaxosMessage> sent = new ArrayList<>();
    final List<LogRecord> journal = new ArrayList<>();
    /** The replicas that were asked for chosen entries. */
    final List<Integer> asked = new ArrayList<>();
    /** Checkpoints that were offered, as in "2 from 5": to replica 2, which lacks the slots from 5 on. */
    final List<String> offered = new ArrayList<>();
    /** Reads of the journal, in the same form. */
    final List<String> read = new ArrayList<>();

    final List<JournalRead> reads = new ArrayList<>();

    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    boolean holdJournal;

    /** Everything written so far is on disk. */
    void sync() {
        while (!held.isEmpty()) {
            held.remove().run();
        }
    }

    @Override
    public long nowNanos() {
        return 0;
    }

    @Override
    public void send(int to, PaxosMessage message) {
        sent.add(message);
        if (message instanceof PaxosMessage.CatchUp) {
            asked.add(to);
        }
    }

    @Override
    public void persist(LogRecord record) {
        journal.add(record);
    }

    @Override
    public void whenDurable(Runnable action) {
        held.add(action);
        if (!holdJournal) {
            sync();
        }
    }

    @Override
    public long unsyncedBytes() {
        return 0;
    }

    @Override
    public void readLog(JournalRead wanted) {
        reads.add(wanted);
        read.add(wanted.peer() + " from " + wanted.fromSlot());
    }

    @Override
    public void offerCheckpoint(int peer, long fromSlot) {
        offered.add(peer + " from " + fromSlot);
    }

    @Override
    public boolean isFetchingCheckpoint() {
        return false;
    }

    @Override
    public void chosen(LogEntry entry) {}

    @Override
    public void reconfigured(Configuration configuration) {}

    @Override
    public void startedLeading() {}

    @Override
    public void stoppedLeading() {}
}
