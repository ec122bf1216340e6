package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.log.Configuration;
import io.lockservice.settings.Settings;

/** One campaign: collects promises, in chunks, until a majority has promised, including this replica's own acceptor. */
final class Candidate {
    private final Configuration configuration;
    private final int self;
    private final Settings settings;
    private final PaxosHost host;
    private final Acceptor acceptor;
    private final Proposer proposer;
    private long askedNanos;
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

    /** Restarts the timeouts while this replica's own promise is not durable yet, because a slow disk may take any time. */
    void waitForDisk(long nowNanos) {
        promisedNanos = nowNanos;
        prepareNanos = nowNanos;
    }

    /**
     * This replica's own promise is durable, so the other replicas may see the number: it can never be issued again.
     * Returns the last known time at which the promise was not durable yet.
     */
    long start() {
        while (proposer.isWaitingFor(self)) {
            long fromSlot = proposer.prepareFor(self).fromSlot();
            proposer.promise(self, acceptor.buildPromiseReply(proposer.number(), fromSlot));
        }
        askedNanos = prepareNanos;
        sendPrepares(prepareNanos);
        return prepareNanos;
    }

    /** When this candidate first asked for promises. With those of a majority it knows everything that was chosen before. */
    long askedNanos() {
        return askedNanos;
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

    /** Repeats requests for missing promises. Returns false if the campaign failed: no promise arrived for {@code patienceNanos}. */
    boolean tick(long patienceNanos, long nowNanos) {
        if (proposer.isWaitingFor(self)) {
            // A new number would have to wait for the disk too.
            waitForDisk(nowNanos);
        } else if (nowNanos - promisedNanos >= patienceNanos && !isPromiseOnItsWay()) {
            return false;
        } else if (nowNanos - prepareNanos >= settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000) {
            sendPrepares(nowNanos);
        }
        return true;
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
