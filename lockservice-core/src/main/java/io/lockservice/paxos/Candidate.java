package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.log.Configuration;
import io.lockservice.settings.Settings;

/**
 * One campaign: collects promises, in chunks, until a majority has promised, including this replica's own acceptor. A campaign has no
 * timeout, because a promise takes as long as a sync.
 */
final class Candidate {
    private final Configuration configuration;
    private final int self;
    private final Settings settings;
    private final PaxosHost host;
    private final Acceptor acceptor;
    private final Proposer proposer;
    private long promisedNanos;
    private long prepareNanos;

    Candidate(
            Configuration configuration,
            int self,
            Settings settings,
            PaxosHost host,
            Acceptor acceptor,
            Proposer proposer) {
        this.configuration = configuration;
        this.self = self;
        this.settings = settings;
        this.host = host;
        this.acceptor = acceptor;
        this.proposer = proposer;
    }

    Proposer proposer() {
        return proposer;
    }

    /** Sends the first {@code Prepare} to the other voters. */
    void start(long nowNanos) {
        promisedNanos = nowNanos;
        sendPrepares(nowNanos);
    }

    /** Counts the promise of this replica's own acceptor, which must be durable. */
    void countOwnPromise() {
        while (proposer.isWaitingFor(self)) {
            long fromSlot = proposer.prepareFor(self).fromSlot();
            proposer.promise(self, acceptor.buildPromiseReply(proposer.number(), fromSlot));
        }
    }

    /** Handles a promise, or a chunk of one. Returns whether it was new. */
    boolean promised(int from, PaxosMessage.Promise promise, long nowNanos) {
        if (!proposer.promise(from, promise)) {
            return false;
        }
        promisedNanos = nowNanos;
        if (proposer.isWaitingFor(from)) {
            host.send(from, proposer.prepareFor(from));
        }
        return true;
    }

    /** Whether this candidate has enough promises to lead. */
    boolean isPrepared() {
        return proposer.isPrepared() && !proposer.isWaitingFor(self);
    }

    /**
     * Whether this candidate still repeats its {@code Prepare}. The repeats stop after a lease without a promise, because each one delays
     * the campaigns of the other replicas.
     */
    boolean isAsking(long nowNanos) {
        return nowNanos - promisedNanos < settings.get(PAXOS_LEASE_MS) * 1_000_000 || isPromiseOnItsWay();
    }

    /** Repeats the requests for missing promises if that is due. */
    void tick(long nowNanos) {
        if (nowNanos - prepareNanos >= settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000) {
            sendPrepares(nowNanos);
        }
    }

    /** A chunk of a promise may need longer than a lease on a slow line. */
    private boolean isPromiseOnItsWay() {
        return configuration.voters().stream()
                .anyMatch(voter -> proposer.isWaitingFor(voter) && host.lines().isBusy(voter));
    }

    private void sendPrepares(long nowNanos) {
        prepareNanos = nowNanos;
        for (int voter : configuration.voters()) {
            if (voter != self && proposer.isWaitingFor(voter)) {
                host.send(voter, proposer.prepareFor(voter));
            }
        }
    }
}
