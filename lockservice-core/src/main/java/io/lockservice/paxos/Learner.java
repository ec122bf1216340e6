package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.check.Check;
import io.lockservice.log.Configuration;
import io.lockservice.log.JournalRead;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.settings.Settings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The learner: advances the chosen prefix, and fetches from its peers what this replica lacks.
 *
 * <p>A replica knows that a slot is chosen if the leader reports it as chosen and the replica has accepted it under the
 * leader's current number, because a leader proposes only one value per slot and number. Otherwise it asks a peer for
 * the chosen value.
 */
public final class Learner {
    /**
     * How often a proposal takes the end of the chosen prefix into the journal. That only shortens a restart, so it is not worth a record
     * for each slot.
     */
    private static final long RECORD_WITH_PROPOSAL_NANOS = 100_000_000;

    /** Without proposals, that record gets a sync of its own after this time. A proposal that arrives meanwhile waits for two syncs. */
    private static final long RECORD_ALONE_NANOS = 700_000_000;

    private static final long LEARNERS_ASK_EVERY_NANOS = 1_000_000_000;

    /** A follower that has left more slots than this to later steps accepts no further ones. They would pile up in its memory. */
    private static final long MAX_LEFT_SLOTS = 64;

    private final Membership membership;
    private final Settings settings;
    private final PaxosHost host;
    private final LogWindow log;
    private final LogSender sender;
    private final OutOfOrderChunks outOfOrder = new OutOfOrderChunks();

    private long targetSlot;

    /** The leader's last report, if a step was full before all of it was applied. */
    private @Nullable Report left;

    /** The leader's last report, if it has overtaken proposals that are still on a slow line. */
    private @Nullable Report overtaking;

    /** The slot of the last proposal that has arrived. */
    private long proposedSlot;

    /**
     * The peer that last reported a longer chosen prefix, 0 for none. It may not be a member in the configuration that
     * this replica knows.
     */
    private int ahead;

    private int source;
    private long askedSlot;
    private long askedNanos;
    private long recordedSlot;
    private long recordedNanos;
    private boolean hintsAreGood = true;
    /** Up to this slot the journal holds what this replica accepted, which may differ from what was chosen. */
    private long installedSlot;

    private long restoredSlot;
    private long reconfiguredSlot;
    private boolean notingDurable;
    private boolean recovered;

    private record Report(int leader, ProposalNumber number, long slot) {}

    Learner(Membership membership, Settings settings, PaxosHost host, LogWindow log) {
        this.membership = membership;
        this.settings = settings;
        this.host = host;
        this.log = log;
        this.sender = new LogSender(host, log, settings);
    }

    /** The newest checkpoint covers everything up to {@code slot}. */
    void restored(long slot) {
        restoredSlot = slot;
    }

    /** The journal notes that everything up to {@code slot} is chosen. */
    void recoverChosen(long slot) {
        while (hintsAreGood && log.chosenSlot() < slot) {
            choose();
            log.noteDurable(log.chosenSlot());
        }
        recordedSlot = log.chosenSlot();
    }

    /**
     * The journal notes that a peer's checkpoint covered everything up to {@code slot}. If that checkpoint is lost, the
     * accepted values in the journal may differ from the chosen ones, so this replica has to learn them again.
     */
    void recoverInstalled(long slot) {
        if (slot <= log.chosenSlot()) {
            // The journal has already marked these slots as chosen. So it can serve peers the slots after the restored
            // checkpoint.
            installedSlot = Math.max(installedSlot, Math.min(slot, restoredSlot));
        } else {
            hintsAreGood = false;
        }
    }

    /**
     * Ends recovery. Treats the newest checkpoint as a peer's, because it may be one: the process may have died after
     * it installed a peer's checkpoint and before it journaled that.
     */
    void recovered(long nowNanos) {
        recovered = true;
        if (restoredSlot > installedSlot) {
            noteInstalled(restoredSlot);
        }
        // A monotonic clock may have any origin, so 0 would not mean long ago.
        askedNanos = nowNanos - LEARNERS_ASK_EVERY_NANOS;
        recordedNanos = nowNanos - RECORD_ALONE_NANOS;
        log.noteDurable(log.chosenSlot());
    }

    /** A peer's checkpoint now covers everything up to {@code slot}. The log continues after it. */
    void installed(long slot, Configuration configuration, long nowNanos) {
        log.installed(slot);
        log.noteDurable(slot);
        reconfigured(slot, configuration);
        noteInstalled(slot);
        if (slot < targetSlot) {
            ask(nowNanos);
        }
    }

    private void noteInstalled(long slot) {
        installedSlot = slot;
        host.persist(new LogRecord.Installed(slot));
    }

    /** The leader's proposal for {@code slot} has arrived. */
    void proposed(long slot) {
        proposedSlot = slot;
    }

    /** The leader with {@code number} reports that everything up to {@code slot} is chosen. */
    void chosenUpTo(int leader, ProposalNumber number, long slot, long nowNanos) {
        // A report that was delayed must not replace a later one.
        Report before = left != null ? left : overtaking;
        long upTo = before != null && before.number().equals(number) ? Math.max(slot, before.slot()) : slot;
        left = null;
        overtaking = null;
        while (log.chosenSlot() < upTo) {
            LogEntry next = log.get(log.chosenSlot() + 1);
            if (next == null || !next.number().equals(number)) {
                // Proposals arrive in order. So the next one is lost only if a later one is here, or if the line is
                // idle.
                if (proposedSlot <= log.chosenSlot() && host.lines().isBusy(leader)) {
                    overtaking = new Report(leader, number, upTo);
                }
                want(leader, upTo, nowNanos);
                return;
            } else if (host.isStepFull()) {
                left = new Report(leader, number, upTo);
                return;
            }
            choose();
        }
    }

    /** Whether this replica has the next chosen slot, and has left it to a later step. */
    boolean hasLeftWork() {
        return left != null || outOfOrder.continues(log.chosenSlot());
    }

    /** Whether this replica applies slots more slowly than the leader proposes them. */
    boolean isFarBehind() {
        return left != null && left.slot() - log.chosenSlot() > MAX_LEFT_SLOTS;
    }

    /** Applies what an earlier step has left. */
    void continueWork(long nowNanos) {
        if (outOfOrder.continues(log.chosenSlot())) {
            applyChunks();
            askIfDone(nowNanos);
        }
        if (left != null) {
            chosenUpTo(left.leader(), left.number(), left.slot(), nowNanos);
        }
    }

    /** Forgets what an earlier step has left. */
    void dropLeftWork() {
        left = null;
        overtaking = null;
        outOfOrder.clear();
    }

    private void choose() {
        LogEntry entry = log.choose();
        Configuration next = entry.value().configuration();
        if (next != null) {
            reconfigured(entry.slot(), next);
            // Journal this change at once. After a restart the earlier members may be gone, and then no other replica
            // could tell this one who the new members are.
            record(entry.slot());
        }
        noteDurable();
        host.chosen(entry);
    }

    private void reconfigured(long slot, Configuration next) {
        membership.become(next);
        reconfiguredSlot = slot;
        host.reconfigured(next);
    }

    /** Every slot up to this one is chosen and on this replica's disk. */
    long durableSlot() {
        return log.durableSlot();
    }

    /** The slot of the last configuration change since the previous call, 0 if there was none. */
    long takeReconfiguredSlot() {
        long slot = reconfiguredSlot;
        reconfiguredSlot = 0;
        return slot;
    }

    /** The slot after the chosen prefix is chosen, by votes that this replica counted as the leader. */
    void chooseNext() {
        choose();
    }

    /** Requests everything up to {@code slot}, first from {@code peer}. Does not interrupt an earlier request. */
    void want(int peer, long slot, long nowNanos) {
        targetSlot = Math.max(targetSlot, slot);
        ahead = peer;
        if (mayAskForMore()) {
            source = peer;
            ask(nowNanos);
        }
    }

    /** Like {@link #want}, but does not wait for an earlier request, which may have gone to a leader that has failed. */
    void wantAtOnce(int peer, long slot, long nowNanos) {
        overtaking = null;
        targetSlot = Math.max(targetSlot, slot);
        ahead = peer;
        source = peer;
        ask(nowNanos);
    }

    /** Handles chosen entries from a peer. */
    void learn(int from, PaxosMessage.ChosenEntries message, long nowNanos) {
        outOfOrder.add(message.entries());
        applyChunks();
        targetSlot = Math.max(targetSlot, message.chosenSlot());
        if (message.chosenSlot() > log.chosenSlot()
                && membership.configuration().isObserver(from)) {
            // It may have become a voter in the slots that this replica lacks.
            ahead = from;
        }
        if (from == source) {
            askIfDone(nowNanos);
        }
    }

    private void applyChunks() {
        while (outOfOrder.continues(log.chosenSlot()) && !host.isStepFull()) {
            List<LogEntry> chunk = outOfOrder.take(log.chosenSlot());
            int done = 0;
            for (; done < chunk.size() && !host.isStepFull(); done++) {
                if (chunk.get(done).slot() == log.chosenSlot() + 1) {
                    store(chunk.get(done));
                    choose();
                }
            }
            outOfOrder.add(chunk.subList(done, chunk.size()));
        }
    }

    /** Asks for more once all that has arrived is applied, so that a peer sends no faster than this replica works. */
    private void askIfDone(long nowNanos) {
        if (log.chosenSlot() < targetSlot && mayAskForMore()) {
            ask(nowNanos);
        }
    }

    private boolean mayAskForMore() {
        return askedSlot <= log.chosenSlot()
                && !outOfOrder.continues(log.chosenSlot())
                && !host.isSkippingLog()
                && !isProposalOnItsWay();
    }

    private boolean isProposalOnItsWay() {
        return overtaking != null
                && askedSlot <= log.chosenSlot()
                && host.lines().isBusy(overtaking.leader());
    }

    /** The time that the asked peer has for its reply. */
    private long replyNanos() {
        return settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000 + host.lines().delayNanos(source);
    }

    /** Sends chosen entries to a peer that lacks the slots from {@code fromSlot} on. */
    void serve(int peer, long fromSlot, long nowNanos) {
        sender.serve(peer, fromSlot, installedSlot, nowNanos);
    }

    /** These entries were read from the journal for a lagging peer. */
    public void logRead(JournalRead read, List<LogEntry> entries) {
        sender.logRead(read, entries);
    }

    /** Number of slots that are known to be chosen and that this replica lacks. */
    long missingSlots() {
        return Math.max(0, targetSlot - log.chosenSlot());
    }

    /** The time that a peer still has to send missing slots, {@link Long#MAX_VALUE} if this replica lacks none. */
    long nanosUntilDue(long nowNanos) {
        return log.chosenSlot() < targetSlot && !isProposalOnItsWay()
                ? askedNanos + replyNanos() - nowNanos
                : Long.MAX_VALUE;
    }

    /** Asks again if a reply is late, usually another peer, and journals the end of the chosen prefix from time to time. */
    void tick(long nowNanos) {
        if (missingSlots() == 0) {
            outOfOrder.clear();
        }
        // A learner asks regularly: it may not know the leader, and the leader may not know its address.
        boolean waiting = log.chosenSlot() < targetSlot
                || (!membership.isVoter() && nowNanos - askedNanos >= LEARNERS_ASK_EVERY_NANOS);
        boolean isLate = waiting && !hasLeftWork() && !isProposalOnItsWay() && nowNanos - askedNanos >= replyNanos();
        if (isLate && !host.isFetchingCheckpoint() && !sources().isEmpty()) {
            if (host.lines().isBusy(source)) {
                ask(nowNanos);
            } else {
                askAnother(nowNanos);
            }
        }
        noteChosenAfter(RECORD_ALONE_NANOS, nowNanos);
    }

    /** This step has journaled a proposal, so a further record needs no sync of its own. */
    void shareSync(long nowNanos) {
        noteChosenAfter(RECORD_WITH_PROPOSAL_NANOS, nowNanos);
    }

    private void noteChosenAfter(long nanos, long nowNanos) {
        if (nowNanos - recordedNanos >= nanos) {
            recordedNanos = nowNanos;
            noteChosen();
        }
    }

    /** Journals the end of the chosen prefix, so that a restart finds it without a checkpoint. */
    public void noteChosen() {
        record(log.chosenSlot());
    }

    private void record(long slot) {
        if (recovered && slot > recordedSlot) {
            recordedSlot = slot;
            host.persist(new LogRecord.Chosen(slot));
        }
    }

    /** Allows only one pending action, so that they do not pile up if the disk is slow. */
    private void noteDurable() {
        if (recovered && !notingDurable && log.chosenSlot() > log.durableSlot()) {
            notingDurable = true;
            long slot = log.chosenSlot();
            host.whenDurable(() -> {
                notingDurable = false;
                log.noteDurable(slot);
                noteDurable();
            });
        }
    }

    /** Asks the next peer for the log entries that this replica lacks. */
    public void askAnother(long nowNanos) {
        if (!sources().isEmpty()) {
            source = peerAfter(source);
            ask(nowNanos);
        }
    }

    private void ask(long nowNanos) {
        List<Integer> sources = sources();
        if (sources.isEmpty()) {
            return;
        }
        source = sources.contains(source) ? source : peerAfter(source);
        askedSlot = log.chosenSlot() + 1;
        askedNanos = nowNanos;
        host.send(source, new PaxosMessage.CatchUp(askedSlot));
    }

    /**
     * Stores a chosen value. If this acceptor had accepted a different value, the chosen one replaces it under a higher
     * number, because after a restart the acceptor must not report a lower number than it accepted. Nor may the number
     * be that of the other value, because its proposer may send that value again.
     */
    private void store(LogEntry chosen) {
        LogEntry before = log.get(chosen.slot());
        if (before != null && before.value().equals(chosen.value())) {
            return;
        }
        ProposalNumber number = chosen.number();
        if (before != null && !number.isAbove(before.number())) {
            number = before.number().aboveSequence();
        }
        LogEntry kept = new LogEntry(chosen.slot(), number, chosen.value());
        log.accept(kept);
        host.persist(new LogRecord.Accepted(kept));
    }

    /**
     * The peers to ask. Includes the one that reported a longer prefix: after an old checkpoint was installed, all
     * members that this replica knows may be gone. Only observers ask other observers, which may be far away or frozen.
     */
    private List<Integer> sources() {
        return Stream.concat(
                        membership.others().stream()
                                .filter(id -> membership.isObserver()
                                        || !membership.configuration().isObserver(id)),
                        Stream.of(ahead).filter(id -> id != 0))
                .distinct()
                .sorted()
                .toList();
    }

    private int peerAfter(int peer) {
        List<Integer> sources = sources();
        Check.that(!sources.isEmpty(), "a replica alone has nobody to learn from");
        return sources.stream().filter(id -> id > peer).findFirst().orElse(sources.getFirst());
    }
}
