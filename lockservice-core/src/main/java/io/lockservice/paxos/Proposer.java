package io.lockservice.paxos;

import io.lockservice.log.Configuration;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Phase 1 of one proposal number, for all slots after this replica's chosen prefix. If acceptors of the quorum have
 * accepted values for a slot, the proposer adopts the one with the highest number.
 */
final class Proposer {
    private final Configuration configuration;
    private final ProposalNumber number;
    private final long firstSlot;
    private final TreeMap<Long, LogEntry> highest = new TreeMap<>();
    private final Map<Integer, Long> nextChunk = new HashMap<>();
    private final Set<Integer> promised = new TreeSet<>();
    private long chosenSlot;
    private int mostAdvanced;

    Proposer(Configuration configuration, ProposalNumber number, long firstSlot) {
        this.configuration = configuration;
        this.number = number;
        this.firstSlot = firstSlot;
        for (int voter : configuration.voters()) {
            nextChunk.put(voter, firstSlot);
        }
    }

    ProposalNumber number() {
        return number;
    }

    /** The next request for {@code voter}: for its promise, or for the next chunk of it. */
    PaxosMessage.Prepare prepareFor(int voter) {
        return new PaxosMessage.Prepare(number, nextChunk.getOrDefault(voter, firstSlot));
    }

    /** Whether the promise of {@code voter} is missing or incomplete. */
    boolean isWaitingFor(int voter) {
        return !promised.contains(voter);
    }

    /** Adds a promise, or a chunk of one. Returns false and changes nothing if it is a duplicate or out of order. */
    boolean promise(int from, PaxosMessage.Promise promise) {
        boolean expected = promise.number().equals(number)
                && isWaitingFor(from)
                && promise.fromSlot() == nextChunk.getOrDefault(from, firstSlot);
        if (!expected) {
            return false;
        }
        promise.accepted().forEach(this::consider);
        if (promise.chosenSlot() > chosenSlot) {
            chosenSlot = promise.chosenSlot();
            mostAdvanced = from;
        }
        if (promise.nextSlot() == 0) {
            promised.add(from);
        } else {
            // Slots that an acceptor knows to be chosen are learned, not proposed again.
            nextChunk.put(from, Math.max(promise.nextSlot(), chosenSlot + 1));
        }
        return true;
    }

    /** Whether a majority has promised. */
    boolean isPrepared() {
        return configuration.isQuorum(promised);
    }

    /** Whether the acceptors that promised are also a majority of {@code other}. */
    boolean isPreparedFor(Configuration other) {
        return other.isQuorum(other.sameAsIn(configuration, promised));
    }

    /** The longest chosen prefix of the acceptors that promised. This replica must learn everything up to there first. */
    long chosenSlot() {
        return chosenSlot;
    }

    /** The acceptor with the longest chosen prefix, 0 if no acceptor knows of a chosen slot. */
    int mostAdvanced() {
        return mostAdvanced;
    }

    /** The last slot whose value depends on phase 1. At least 1, because slot 1 always holds the initial members. */
    long lastSlot() {
        long last = highest.isEmpty() ? chosenSlot : Math.max(chosenSlot, highest.lastKey());
        return Math.max(1, last);
    }

    /**
     * The only value that may be proposed for {@code slot}: the accepted one with the highest number, or a no-op if
     * there is none. Instead of a no-op, slot 1 gets the initial configuration, so that every replica finds
     * it in the log.
     */
    Value valueFor(long slot) {
        LogEntry entry = highest.get(slot);
        if (entry != null) {
            return entry.value();
        }
        return slot == 1 ? Value.reconfigure(configuration) : Value.NO_OP;
    }

    private void consider(LogEntry entry) {
        highest.merge(entry.slot(), entry, (one, other) -> other.number().isAbove(one.number()) ? other : one);
    }
}
