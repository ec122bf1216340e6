package io.lockservice.log;

import io.lockservice.check.Check;
import java.util.Locale;
import java.util.Set;

/**
 * A replica in the configuration of the cell.
 *
 * @param id positive
 * @param incarnation the random number that was created with the replica's data directory. It distinguishes a replica
 *     that lost its data from the one that voted before. 0 if the cell has not seen the replica yet
 * @param role whether it votes
 * @param host name or address at which replicas and clients connect to it
 * @param bus port of the event bus
 * @param http port of the HTTP API
 */
public record Member(int id, long incarnation, Role role, String host, int bus, int http) {
    private static final Set<String> LOCAL = Set.of("localhost", "::1", "0.0.0.0", "::");

    /** Every role gets the whole log. The order is part of the format. */
    public enum Role {
        /** It becomes a voter once it has caught up. */
        LEARNER,
        VOTER,
        /** It has no vote until an operator gives it one, and the cell never waits for it. */
        OBSERVER
    }

    /** A voter or a learner. */
    public Member(int id, long incarnation, boolean voter, String host, int bus, int http) {
        this(id, incarnation, voter ? Role.VOTER : Role.LEARNER, host, bus, http);
    }

    public boolean voter() {
        return role == Role.VOTER;
    }

    public boolean isLearner() {
        return role == Role.LEARNER;
    }

    public boolean isObserver() {
        return role == Role.OBSERVER;
    }

    /** The same member as an observer. */
    public Member asObserver() {
        return new Member(id, incarnation, Role.OBSERVER, host, bus, http);
    }

    /** The same member as a voter. */
    public Member asVoter() {
        return new Member(id, incarnation, true, host, bus, http);
    }

    /**
     * The same member as a learner with a new data directory. It must not vote, because the promises in the old one may
     * be lost. An observer stays one.
     */
    public Member asLearner(long newIncarnation) {
        return new Member(id, newIncarnation, isObserver() ? role : Role.LEARNER, host, bus, http);
    }

    /** The same member at a new address. */
    public Member at(String newHost, int newBus, int newHttp) {
        return new Member(id, incarnation, role, newHost, newBus, newHttp);
    }

    /** Whether {@code host} refers to the local machine, so that it means a different machine on each replica. */
    public static boolean isLocal(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return name.startsWith("127.") || LOCAL.contains(name);
    }

    /** Whether this is replica {@code otherId} with this data directory. */
    public boolean is(int otherId, long otherIncarnation) {
        return id == otherId && incarnation == otherIncarnation;
    }

    /** Rejects ids that are not positive. */
    public Member {
        Check.that(id > 0, "replica ids are positive");
    }
}
