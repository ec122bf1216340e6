package io.lockservice.paxos;

import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import java.util.List;

/**
 * Messages about the log. Any message may be lost, delayed, duplicated or reordered, and must be handled at any time.
 * See the table of messages in {@code docs/changing/paxos.md}.
 */
public sealed interface PaxosMessage {
    /** The lease in a message that lacks this field, see {@link PaxosMessageCodec}. */
    long UNTOLD = 0;

    /** Round of a heartbeat that needs no answer. */
    long NO_ROUND = 0;

    /** A message with a proposal number of its sender. Only these messages can change the promise of an acceptor. */
    sealed interface FromProposer extends PaxosMessage permits Prepare, Accept, Heartbeat {
        /** The proposal number under which the sender acts. */
        ProposalNumber number();
    }

    /** A message with which replicas find a leader. */
    sealed interface OfElection extends PaxosMessage permits Probe, ProbeAnswer, Prepare, Promise, Rejected, Resigned {}

    /** A message that counts only if its sender is a member, with the data that the configuration lists. */
    sealed interface Vote extends PaxosMessage permits ProbeAnswer, Promise, Accepted, HeartbeatAnswer {}

    /**
     * Sent to all before a campaign: would you promise me a number? Changes nothing at the receiver.
     *
     * @param probeId distinguishes answers to this probe from answers to earlier ones
     * @param chosenSlot the end of the sender's chosen prefix. A replica that is far behind would have to catch up
     *     before it could lead
     */
    record Probe(long probeId, long chosenSlot) implements OfElection {}

    /**
     * Reply to {@link Probe}.
     *
     * @param probeId of the probe
     * @param willing whether the acceptor would promise now: it has granted no lease to another leader, and the sender
     *     of the probe is not far behind
     * @param promised the largest number that the acceptor has promised, so that the candidate issues a larger one
     */
    record ProbeAnswer(long probeId, boolean willing, ProposalNumber promised) implements Vote, OfElection {}

    /**
     * Phase 1a: a candidate asks an acceptor for its promise, for all slots from {@code fromSlot} on.
     *
     * @param number the candidate's number
     * @param fromSlot the first slot that the candidate asks about
     */
    record Prepare(ProposalNumber number, long fromSlot) implements FromProposer, OfElection {}

    /**
     * Phase 1b: the promise, with a chunk of the accepted entries.
     *
     * @param number the promised number
     * @param fromSlot of the {@link Prepare}
     * @param accepted accepted entries from {@code fromSlot} on that are after {@code chosenSlot}, ascending
     * @param nextSlot where the next chunk starts, 0 if this is the last chunk
     * @param chosenSlot the end of the sender's chosen prefix. The candidate has to learn everything up to there
     */
    record Promise(ProposalNumber number, long fromSlot, List<LogEntry> accepted, long nextSlot, long chosenSlot)
            implements Vote, OfElection {}

    /**
     * An acceptor rejects a {@link Prepare}, {@link Accept} or {@link Heartbeat}.
     *
     * @param number the rejected number
     * @param promised the number that the acceptor has promised. Not larger than {@code number} if the acceptor rejects
     *     it because of its lease to another leader
     */
    record Rejected(ProposalNumber number, ProposalNumber promised) implements OfElection {}

    /**
     * Phase 2a: the leader asks an acceptor to accept a value for one slot. Also serves as a heartbeat.
     *
     * @param number the leader's number
     * @param round the leader's latest round, see {@link Heartbeat}
     * @param slot the slot
     * @param value the value proposed for it
     * @param chosenSlot every slot up to this one is chosen
     */
    record Accept(ProposalNumber number, long round, long slot, Value value, long chosenSlot) implements FromProposer {}

    /**
     * Phase 2b: the acceptor has the entry on disk. Sent to the leader, which counts the votes; there are no separate
     * learners.
     *
     * @param number of the {@link Accept}
     * @param round of the {@link Accept}
     * @param slot of the {@link Accept}
     * @param leaseMs length of the lease that the acceptor grants, according to its own setting, from the receipt of
     *     the {@link Accept}; or {@link #UNTOLD}
     */
    record Accepted(ProposalNumber number, long round, long slot, long leaseMs) implements Vote {}

    /**
     * Sent by the leader to all: I lead, and this part of the log is chosen.
     *
     * @param number the leader's number
     * @param round the leader's round, or {@link #NO_ROUND}. An answer proves that the sender of the heartbeat led when
     *     it sent the round
     * @param chosenSlot every slot up to this one is chosen
     * @param inheritedSlot the last slot that may have been chosen under an earlier leader. At first it may be after
     *     {@code chosenSlot}
     * @param unsureMs how long ago the leader was last certain that no other replica leads; 0 if it is certain now
     */
    record Heartbeat(ProposalNumber number, long round, long chosenSlot, long inheritedSlot, long unsureMs)
            implements FromProposer {
        /**
         * Whether the sender knows all that was chosen before it. Until then another replica may lead: if the sender has missed two
         * changes of members, former voters may have elected it.
         */
        boolean knowsAllBefore() {
            return chosenSlot >= inheritedSlot;
        }
    }

    /**
     * Reply to a {@link Heartbeat} with a round: the acceptor grants the lease for this round.
     *
     * @param number of the {@link Heartbeat}
     * @param round of the {@link Heartbeat}
     * @param chosenSlot the end of the sender's chosen prefix on its disk
     * @param leaseMs see {@link Accepted}
     */
    record HeartbeatAnswer(ProposalNumber number, long round, long chosenSlot, long leaseMs) implements Vote {}

    /**
     * Sent by a lagging replica to any peer: asks for chosen entries.
     *
     * @param fromSlot the first slot that the sender lacks
     */
    record CatchUp(long fromSlot) implements PaxosMessage {}

    /**
     * Chosen values for consecutive slots.
     *
     * @param entries ascending, without gaps
     * @param chosenSlot the end of the sender's chosen prefix
     */
    record ChosenEntries(List<LogEntry> entries, long chosenSlot) implements PaxosMessage {}

    /**
     * Sent by a leader that steps down: its lease ends immediately.
     *
     * @param number the leader's number
     * @param successor the replica that should campaign now
     */
    record Resigned(ProposalNumber number, int successor) implements OfElection {}
}
