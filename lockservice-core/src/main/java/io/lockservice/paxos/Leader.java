package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_ANNOUNCE_MS;
import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_GATHER_MS;
import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_PIPELINE_SLOTS;
import static io.lockservice.settings.Setting.PAXOS_QUEUED_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.check.Check;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Phase 2 of one leader: a pipeline of slots, each with a batch of commands. The leader counts the votes itself,
 * without separate learners. It writes to its own journal in parallel with its followers, and its own vote counts once
 * the entry is durable.
 */
final class Leader {
    /** A slot that was proposed and is not known to be chosen yet. */
    private static final class OpenSlot {
        final LogEntry entry;
        final Set<Integer> votes = new TreeSet<>();
        final long sentNanos;

        /** When the value was last repeated to a follower, by its id. */
        private final Map<Integer, Long> repeatedNanos = new TreeMap<>();

        OpenSlot(LogEntry entry, long sentNanos) {
            this.entry = entry;
            this.sentNanos = sentNanos;
        }

        void repeated(int follower, long nowNanos) {
            repeatedNanos.put(follower, nowNanos);
        }

        boolean isOlderThan(long nanos, int follower, long nowNanos) {
            return nowNanos - repeatedNanos.getOrDefault(follower, sentNanos) >= nanos;
        }
    }

    /**
     * The longest time for which a configuration change may hold up commands, while too few of the new voters have the
     * whole log.
     */
    private static final long LONGEST_DRAIN_NANOS = 1_000_000_000;

    /** If the new voters lack more slots than this, the change does not hold up commands: they would not catch up in time. */
    static final long MOST_DRAINED_SLOTS = 1_000;

    private final Membership membership;
    private final int self;
    private final Settings settings;
    private final PaxosHost host;
    private final Acceptor acceptor;
    private final Learner learner;
    private final ProposalNumber number;
    private final Proposer proposer;
    private final Rounds rounds;
    private final Followers followers;
    private final TreeMap<Long, OpenSlot> open = new TreeMap<>();
    private final CommandQueue queue;
    private final long electedNanos;
    private long chosenSlot;
    private long nextSlot;
    private boolean proposing;
    private long progressNanos;
    private long beatNanos;
    private long toldNanos;
    private long toldSlot;
    private long awaitedSlot;
    private long barrierSlot;
    private long reconfiguredSlot;
    private @Nullable Configuration wanted;
    private boolean wantedAnyway;
    private long wantedNanos;

    Leader(Membership membership, int self, Settings settings, PaxosHost host, Parts parts, long nowNanos) {
        this.membership = membership;
        this.self = self;
        this.settings = settings;
        this.host = host;
        this.acceptor = parts.acceptor();
        this.learner = parts.learner();
        this.proposer = parts.proposer();
        this.number = proposer.number();
        this.queue = new CommandQueue(
                settings.get(PAXOS_QUEUED_BYTES),
                settings.get(PAXOS_BATCH_BYTES),
                new BatchDelay(settings.get(PAXOS_GATHER_MS)));
        this.chosenSlot = parts.chosenSlot();
        this.electedNanos = nowNanos;
        this.progressNanos = nowNanos;
        this.rounds = new Rounds(membership, self, settings, parts.sureNanos(), nowNanos);
        this.followers = new Followers(membership, self);
        followMembers(nowNanos);
    }

    private void followMembers(long nowNanos) {
        followers.follow(nowNanos).forEach(rounds::forget);
    }

    /**
     * The configuration chosen in {@code slot} is now in force. Returns whether this leader may continue. It may if it
     * proposed the change itself, because then no other replica can have proposed anything under the new configuration.
     * It also may if the acceptors that promised are a majority of the new configuration.
     */
    boolean reconfigured(long slot, long nowNanos) {
        boolean isOwn = proposing && slot > proposer.lastSlot();
        if (!membership.isVoter() || !(isOwn || proposer.isPreparedFor(membership.configuration()))) {
            return false;
        }
        reconfiguredSlot = slot;
        beat(nowNanos);
        followMembers(nowNanos);
        return true;
    }

    /**
     * Whether a configuration change is pending: it is not chosen yet, or a majority of the new voters does not have it
     * yet. Until then the cell needs the old voters.
     */
    boolean isReconfiguring() {
        return wanted != null || barrierSlot != 0 || knownToQuorumOf(membership.configuration()) < reconfiguredSlot;
    }

    /**
     * Proposes a configuration, which must be one step away from the current one. Returns false if another change is
     * pending. The change is abandoned unless a majority of {@code next} responds from now on. Earlier responses do not
     * count, because a replica may have died since.
     *
     * @param anyway use the last reports of the followers instead of waiting for responses. If no majority of {@code
     *     next} is running, the cell stops until there is one
     */
    boolean reconfigure(Configuration next, boolean anyway, long nowNanos) {
        if (isReconfiguring()) {
            return false;
        }
        Check.that(membership.configuration().canBecome(next), "one voter changes at a time");
        wanted = next;
        wantedAnyway = anyway;
        wantedNanos = nowNanos;
        beat(nowNanos);
        return true;
    }

    /**
     * Whether a majority of {@code next} has everything that was decided before. It would not be enough that old and
     * new majorities share a voter: that voter may have accepted the last slot without having the ones before it.
     */
    private boolean isKnownToMajorityOf(Configuration next) {
        return open.isEmpty() && knownToQuorumOf(next) >= nextSlot - 1;
    }

    private long knownToQuorumOf(Configuration next) {
        Map<Integer, Long> known = followers.reachedIn(next);
        known.put(self, learner.durableSlot());
        return next.reachedByQuorum(known, -1);
    }

    /** The learners that have enough of the log to become voters. */
    List<Integer> learnersCaughtUp() {
        return followers.learnersCaughtUp(chosenSlot);
    }

    /**
     * The parts that a leader works with.
     *
     * @param sureNanos when this replica, as a candidate, first asked for promises. No other replica had replaced it by
     *     then
     */
    record Parts(Acceptor acceptor, Learner learner, Proposer proposer, long chosenSlot, long sureNanos) {}

    ProposalNumber number() {
        return number;
    }

    /** Whether this leader has learned what its acceptors knew to be chosen, and so may propose. */
    boolean isProposing() {
        return proposing;
    }

    /**
     * Queues a command for one of the next slots. Returns false if the queue is full. If the command is not urgent, it waits for
     * another one or for the next {@link #tick}, and saves a slot of its own.
     */
    boolean propose(byte[] command, boolean isUrgent, int work) {
        return queue.offer(command, isUrgent, work);
    }

    /** This replica has learned everything up to {@code slot}. Starts to propose if nothing is missing. */
    void caughtUpTo(long slot, long nowNanos) {
        if (proposing) {
            return;
        }
        if (slot > chosenSlot) {
            chosenSlot = slot;
            progressNanos = nowNanos;
        }
        if (slot < proposer.chosenSlot()) {
            return;
        }
        nextSlot = slot + 1;
        proposing = true;
        proposeAccepted(nowNanos);
    }

    /**
     * Re-proposes what phase 1 found. Stops at a configuration change, because the new configuration decides the slots
     * after it.
     */
    private void proposeAccepted(long nowNanos) {
        while (barrierSlot == 0 && nextSlot <= proposer.lastSlot()) {
            open(proposer.valueFor(nextSlot), nowNanos);
        }
    }

    /** Proposes waiting commands in the free slots of the pipeline. Called at the end of each step. */
    void flush(long nowNanos) {
        if (open.isEmpty()) {
            queue.allChosen(nowNanos);
        }
        proposeWaiting(nowNanos);
        announce(nowNanos);
    }

    /** The time until the commands that wait for a batch need a {@link #flush}; 0 if none wait. */
    long gatheringNanos(long nowNanos) {
        return queue.gatheringNanos(nowNanos);
    }

    /**
     * Reports newly chosen slots to the followers if no slot is open or about to be. Usually the next proposal reports them. Without
     * one, a watch or a read at a follower would see a write only after the next heartbeat. Nobody has to answer: the
     * followers have just granted the lease when they accepted the value.
     */
    private void announce(long nowNanos) {
        boolean isNews = toldSlot < chosenSlot && open.isEmpty() && gatheringNanos(nowNanos) == 0;
        boolean isDue = isNews
                && settings.get(PAXOS_ANNOUNCE_MS) < settings.get(PAXOS_HEARTBEAT_MS)
                && nowNanos - toldNanos >= settings.get(PAXOS_ANNOUNCE_MS) * 1_000_000;
        if (isDue || toldSlot < awaitedSlot) {
            tell(PaxosMessage.NO_ROUND, nowNanos);
        }
    }

    /** See {@link Leadership#announceAtOnce}. */
    void announceAtOnce() {
        awaitedSlot = chosenSlot;
    }

    private void proposeWaiting(long nowNanos) {
        if (!proposing || barrierSlot != 0) {
            return;
        }
        proposeAccepted(nowNanos);
        Configuration next = wanted;
        if (barrierSlot == 0 && next != null && (wantedAnyway || rounds.isAnsweredBy(next, wantedNanos))) {
            if (isKnownToMajorityOf(next)) {
                wanted = null;
                open(Value.reconfigure(next), nowNanos);
            } else if (knownToQuorumOf(next) >= nextSlot - MOST_DRAINED_SLOTS) {
                return;
            }
        }
        while (barrierSlot == 0
                && queue.isDue(open.size(), nowNanos)
                && open.size() < settings.getInt(PAXOS_PIPELINE_SLOTS)) {
            open(Value.batch(queue.nextBatch(nowNanos)), nowNanos);
        }
    }

    private void open(Value value, long nowNanos) {
        LogEntry entry = new LogEntry(nextSlot++, number, value);
        OpenSlot slot = new OpenSlot(entry, nowNanos);
        open.put(entry.slot(), slot);
        if (value.configuration() != null) {
            barrierSlot = entry.slot();
        }
        // One message for all followers, so that it is encoded only once.
        PaxosMessage.Accept accept = acceptOf(slot, rounds.at(nowNanos));
        if (toldSlot < chosenSlot) {
            // This Accept also tells the followers which slots are chosen, so they need no separate announcement.
            toldNanos = nowNanos;
            toldSlot = chosenSlot;
        }
        for (int id : followers.ids()) {
            if (!followers.isSilent(id)) {
                host.send(id, accept);
            }
        }
        acceptor.acceptOwn(entry, nowNanos);
        host.whenDurable(() -> vote(self, entry.slot()));
    }

    private PaxosMessage.Accept acceptOf(OpenSlot slot, long round) {
        return new PaxosMessage.Accept(number, round, slot.entry.slot(), slot.entry.value(), chosenSlot);
    }

    /** A follower has accepted a value (phase 2b). */
    void accepted(int from, PaxosMessage.Accepted accepted, long nowNanos) {
        if (!accepted.number().equals(number)) {
            return;
        }
        heard(from, accepted.round(), accepted.leaseMs(), nowNanos);
        followers.accepted(from, accepted.slot(), nowNanos);
        vote(from, accepted.slot());
    }

    private void vote(int voter, long slotNumber) {
        OpenSlot slot = open.get(slotNumber);
        if (slot == null) {
            return;
        }
        slot.votes.add(voter);
        while (!open.isEmpty()
                && membership.configuration().isQuorum(open.firstEntry().getValue().votes)) {
            LogEntry chosen = open.pollFirstEntry().getValue().entry;
            Check.that(chosen.slot() == chosenSlot + 1, "slots are chosen in order", chosen.slot(), chosenSlot);
            chosenSlot++;
            if (chosenSlot == barrierSlot) {
                barrierSlot = 0;
                reconfiguredSlot = chosenSlot;
            }
            learner.chooseNext();
        }
    }

    /** Handles a reply to a heartbeat, which grants the lease. */
    void heartbeatAnswered(int from, PaxosMessage.HeartbeatAnswer answer, long nowNanos) {
        if (!answer.number().equals(number)) {
            return;
        }
        boolean wasSilent = followers.isSilent(from);
        followers.reached(from, answer.chosenSlot());
        heard(from, answer.round(), answer.leaseMs(), nowNanos);
        if (wasSilent) {
            resendTo(from, nowNanos);
        }
    }

    private void heard(int from, long round, long leaseMs, long nowNanos) {
        if (followers.heard(from, leaseMs, nowNanos)) {
            rounds.answered(from, round, leaseMs);
        }
    }

    private void resendTo(int voter, long nowNanos) {
        long round = rounds.at(nowNanos);
        for (OpenSlot slot : open.values()) {
            if (!slot.votes.contains(voter)) {
                host.send(voter, acceptOf(slot, round));
                slot.repeated(voter, nowNanos);
            }
        }
    }

    /** Sends heartbeats to all followers, and open slots again to those that respond. */
    void tick(long nowNanos) {
        followers.tick(chosenSlot, Leadership.silentAfterMs(settings) * 1_000_000, nowNanos);
        queue.hurry();
        repeatOpen(nowNanos);
        if (wanted != null && nowNanos - wantedNanos >= LONGEST_DRAIN_NANOS) {
            wanted = null;
        }
        // A pending configuration change depends on how far the followers are, so ask them at every check.
        if (wanted != null || nowNanos - beatNanos >= heartbeatMs() * 1_000_000) {
            beat(nowNanos);
        }
    }

    /** The time until something is due, if no message or command arrives before. */
    long restNanos(long nowNanos) {
        if (!proposing || !open.isEmpty() || !queue.isEmpty() || wanted != null) {
            return 0;
        }
        long beatInNanos = beatNanos + heartbeatMs() * 1_000_000 - nowNanos;
        long cutOffInNanos = confirmedNanos() + settings.get(PAXOS_LEASE_MS) * 2_000_000 + 1 - nowNanos;
        long tellInNanos = toldSlot < chosenSlot
                ? toldNanos + settings.get(PAXOS_ANNOUNCE_MS) * 1_000_000 - nowNanos
                : Long.MAX_VALUE;
        return Math.min(tellInNanos, Math.min(beatInNanos, cutOffInNanos));
    }

    /** Short enough that no lease expires between two heartbeats, even if a follower grants shorter ones than this leader. */
    private long heartbeatMs() {
        return Math.min(settings.get(PAXOS_HEARTBEAT_MS), followers.shortestLeaseMs() / 3);
    }

    /** Repeats the values that followers have not accepted in time. */
    private void repeatOpen(long nowNanos) {
        for (OpenSlot slot : open.values()) {
            List<Integer> late = followers.ids().stream()
                    .filter(id -> isLate(slot, id, nowNanos))
                    .toList();
            if (!late.isEmpty()) {
                // One message for all of them, so that it is encoded only once.
                PaxosMessage.Accept accept = acceptOf(slot, rounds.at(nowNanos));
                late.forEach(id -> {
                    host.send(id, accept);
                    slot.repeated(id, nowNanos);
                });
            }
        }
    }

    /**
     * Whether a follower responds and should have accepted the value by now. A value that is probably still in flight is
     * not late: on a slow network a full pipeline takes longer than the retransmission time, and repeats would add to that.
     */
    private boolean isLate(OpenSlot slot, int follower, long nowNanos) {
        long retransmitNanos =
                settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000 + host.lines().delayNanos(follower);
        return slot.isOlderThan(retransmitNanos, follower, nowNanos)
                && !slot.votes.contains(follower)
                && !followers.isSilent(follower)
                && !followers.isOnItsWay(follower, slot.entry.slot(), retransmitNanos, nowNanos);
    }

    /** Sends a heartbeat to all followers now, and asks them for an answer. */
    void beat(long nowNanos) {
        beatNanos = nowNanos;
        acceptor.grantLease(number, nowNanos);
        tell(rounds.at(nowNanos), nowNanos);
    }

    private void tell(long round, long nowNanos) {
        toldNanos = nowNanos;
        toldSlot = chosenSlot;
        PaxosMessage.Heartbeat heartbeat = new PaxosMessage.Heartbeat(
                number, round, chosenSlot, proposer.lastSlot(), rounds.unsureNanos(nowNanos) / 1_000_000);
        followers.ids().forEach(voter -> host.send(voter, heartbeat));
    }

    /** Whether this replica knows everything that was chosen before it became the leader. */
    boolean knowsAllBefore() {
        return chosenSlot >= proposer.lastSlot();
    }

    /** The latest moment for which a majority has confirmed that this replica led. */
    long confirmedNanos() {
        return rounds.confirmedNanos();
    }

    /** Whether no other replica can lead now. */
    boolean hasLease(long nowNanos) {
        return rounds.unsureNanos(nowNanos) == 0;
    }

    /** How long ago this replica was last certain that no other one can lead; 0 if it is certain now. */
    long unsureNanos(long nowNanos) {
        return rounds.unsureNanos(nowNanos);
    }

    /** The clock was unreliable until now: discards all leases and asks for new ones. */
    void loseLease(long nowNanos) {
        rounds.distrustClock(nowNanos);
        beat(nowNanos);
    }

    /** Whether no majority has responded for two leases, so that this leader should step down. */
    boolean isCutOff(long nowNanos) {
        return nowNanos - rounds.confirmedNanos() > settings.get(PAXOS_LEASE_MS) * 2_000_000;
    }

    /**
     * Whether this leader cannot learn a slot that one of its acceptors reported as chosen. That acceptor may have
     * restarted and know the slot only as accepted. A new phase 1 will then report it as such. Or the line from that acceptor
     * is slow, and the cell would wait for the whole missing log.
     */
    boolean isStuck(long nowNanos) {
        return !proposing
                && nowNanos - (host.lines().isBusy(proposer.mostAdvanced()) ? electedNanos : progressNanos)
                        > settings.get(PAXOS_LEASE_MS) * 1_000_000;
    }

    /** Drops open slots and waiting commands, because this replica no longer leads. */
    void retire() {
        open.clear();
        queue.clear();
    }

    /** The voter that should lead next: it responds and has the longest chosen prefix. 0 if there is none. */
    int successor() {
        return followers.successor();
    }

    /** Whether the oldest open slot lacks the vote of the {@link #successor}. That replica is then no faster than this one. */
    boolean waitsForSuccessor() {
        return !open.isEmpty() && !open.firstEntry().getValue().votes.contains(successor());
    }

    /** Whether {@code replica} is a voter that responds and has nearly the whole log. */
    boolean canLead(int replica) {
        return followers.canLead(replica, chosenSlot);
    }

    /** Every follower has reported the slots up to this one. {@link Long#MAX_VALUE} if there are no followers. */
    long slowestSlot() {
        return followers.slowestSlot();
    }

    /** What this leader knows about a follower. */
    PeerView view(int voter, long nowNanos) {
        return followers.view(voter, nowNanos);
    }
}
