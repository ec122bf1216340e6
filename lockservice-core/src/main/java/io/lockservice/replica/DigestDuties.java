package io.lockservice.replica;

import static io.lockservice.settings.Setting.DIGEST_EVERY_SLOTS;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.digest.DigestComparison;
import io.lockservice.digest.DigestHost;
import io.lockservice.log.Configuration;
import io.lockservice.paxos.Leadership;
import io.lockservice.paxos.Paxos;
import io.lockservice.wire.Version;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * Connects {@link DigestComparison} to the replica. Only replicas of the same version compare their digests: another
 * version may represent the same state differently, and must not stop a replica.
 */
final class DigestDuties implements DigestHost {
    private final StateMachine state;
    private final Paxos paxos;
    private final Leadership leadership;
    private final Outbox outbox;
    private final BooleanSupplier serving;
    private final DigestComparison comparison;

    /** {@code serving} returns whether this replica leads and its epoch has begun. */
    DigestDuties(ReplicaSettings settings, StateMachine state, Paxos paxos, Outbox outbox, BooleanSupplier serving) {
        this.state = state;
        this.paxos = paxos;
        this.leadership = paxos.leadership();
        this.outbox = outbox;
        this.serving = serving;
        comparison =
                new DigestComparison(settings.replicaId(), settings.values().get(DIGEST_EVERY_SLOTS), this);
    }

    /** A command was applied. */
    void applied(Command command) {
        if (command instanceof Command.CompareDigest compare && compare.version() == Version.CURRENT) {
            comparison.compared(compare.slot(), compare.digest());
        }
    }

    /** All commands of a slot were applied. */
    void applied(long slot) {
        comparison.applied(slot);
    }

    /** Handles the digest of a peer that regards this replica as the leader. */
    void received(int from, Message.StateDigest message) {
        if (message.version() == Version.CURRENT) {
            comparison.told(from, message.slot(), message.digest());
        }
    }

    /** A peer's checkpoint replaced the state. */
    void installed() {
        comparison.forget();
    }

    @Override
    public long digest() {
        return state.comparableDigest();
    }

    @Override
    public long appliedSlot() {
        return paxos.chosenSlot();
    }

    @Override
    public int leader() {
        return leadership.leader();
    }

    @Override
    public boolean mayPropose() {
        return serving.getAsBoolean();
    }

    @Override
    public Configuration configuration() {
        return paxos.membership().configuration();
    }

    @Override
    public void tell(int leader, long slot, long digest) {
        outbox.add(new Effect.Send(leader, new Message.StateDigest(Version.CURRENT, slot, digest)));
    }

    @Override
    public boolean propose(long slot, long digest) {
        return leadership.propose(CommandCodec.encode(new Command.CompareDigest(Version.CURRENT, slot, digest)), true);
    }

    @Override
    public void disagree(long slot, SortedMap<Integer, Long> digests) {
        outbox.add(new Effect.DigestsDisagree(slot, digests));
    }

    @Override
    public void distrust(String reason) {
        outbox.add(new Effect.StopReplica(reason, true));
    }
}
