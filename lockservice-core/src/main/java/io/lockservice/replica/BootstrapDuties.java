package io.lockservice.replica;

import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.bootstrap.Bootstrap;
import io.lockservice.bootstrap.BootstrapHost;
import io.lockservice.bootstrap.BootstrapMessage;
import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogRecord;
import io.lockservice.paxos.Paxos;
import org.jspecify.annotations.Nullable;

/** Connects {@link Bootstrap} to the replica. */
final class BootstrapDuties implements BootstrapHost {
    private final Paxos paxos;
    private final Outbox outbox;
    private final Administration administration;
    private final Bootstrap bootstrap;
    private long nowNanos;

    BootstrapDuties(
            ReplicaSettings settings,
            @Nullable RestoredBackup backup,
            Paxos paxos,
            Outbox outbox,
            Administration administration) {
        this.paxos = paxos;
        this.outbox = outbox;
        this.administration = administration;
        this.bootstrap = new Bootstrap(
                settings.configuration(),
                settings.replicaId(),
                settings.dataIncarnation(),
                backup,
                this,
                settings.values().get(PAXOS_RETRANSMIT_MS));
    }

    /** Recovers one record of the journal. Consensus gets the same records. */
    void recover(LogRecord record) {
        if (record instanceof LogRecord.Bootstrapped bootstrapped) {
            bootstrap.recovered(bootstrapped.configuration());
        }
    }

    void received(int from, long incarnation, BootstrapMessage message, long nanos) {
        nowNanos = nanos;
        bootstrap.received(from, incarnation, message);
    }

    void tick(long nanos) {
        nowNanos = nanos;
        bootstrap.tick(nanos);
    }

    /** A checkpoint could not be installed. */
    void failed() {
        bootstrap.notTakenOver();
    }

    /** Why this replica is in no cell yet, as a message for operators. Empty if it is a member. */
    String obstacle() {
        String obstacle = bootstrap.obstacle();
        return obstacle == null ? "" : obstacle;
    }

    @Override
    public void send(int to, BootstrapMessage message) {
        outbox.add(new Effect.Send(to, new Message.Bootstrapping(message)));
    }

    @Override
    public void persist(Configuration initialMembers, Runnable durable) {
        outbox.persist(new LogRecord.Bootstrapped(initialMembers));
        outbox.whenDurable(durable);
    }

    @Override
    public boolean isBlank() {
        return paxos.isBlank();
    }

    @Override
    public Configuration configuration() {
        return paxos.membership().configuration();
    }

    @Override
    public boolean isMember() {
        return paxos.membership().isMember();
    }

    @Override
    public void bootstrapped(Configuration initialMembers) {
        paxos.bootstrapped(initialMembers);
    }

    @Override
    public void begin(CheckpointName backup) {
        outbox.add(new Effect.InstallCheckpoint(backup));
    }

    @Override
    public void heardFrom(int replica, long incarnation, BootstrapMessage.Here here) {
        administration.heardFrom(replica, incarnation, here, nowNanos);
    }

    @Override
    public void met(int replica, long incarnation) {
        administration.met(replica, incarnation, nowNanos);
    }
}
