package io.lockservice.client.shard;

import io.lockservice.client.SessionOptions;
import io.lockservice.client.election.ElectionOptions;

/**
 * How a program takes part in a {@link ShardOwnership}.
 *
 * @param id the member's name, without slashes. No other running member may have it
 * @param weight its share of the shards relative to the other members, 0 to 65,535
 * @param election the options of each shard's leader election: session, note and stop margin
 */
public record ShardOptions(String id, int weight, ElectionOptions election) {
    static final int MAX_WEIGHT = 65_535;

    /** Checks the values. */
    public ShardOptions {
        if (id.isEmpty() || id.contains("/")) {
            throw new IllegalArgumentException("the id of a member must be a name without slashes, not '" + id + "'");
        }
        checkWeight(weight);
    }

    /** The default options: weight 1, and {@code id} as the client name of the session. */
    public static ShardOptions named(String id) {
        return new ShardOptions(id, 1, ElectionOptions.named(id));
    }

    /** Returns a copy with another weight. A member with weight 2 gets twice as many shards as one with weight 1. */
    public ShardOptions withWeight(int value) {
        return new ShardOptions(id, value, election);
    }

    /** Returns a copy with other session options. The lease is how long the shards of a dead member have no owner. */
    public ShardOptions withSession(SessionOptions value) {
        return new ShardOptions(id, weight, election.withSession(value));
    }

    /**
     * Returns a copy with a note, such as this program's address. {@link ShardOwnership#ownerOf} shows it for the shards that this program
     * owns.
     */
    public ShardOptions withNote(String value) {
        return new ShardOptions(id, weight, election.withNote(value));
    }

    /**
     * Returns a copy with another {@linkplain ElectionOptions#stopMarginMs stop margin}: how many milliseconds before the end of its lease
     * an owner has to stop.
     */
    public ShardOptions withStopMarginMs(long value) {
        return new ShardOptions(id, weight, election.withStopMarginMs(value));
    }

    static void checkWeight(int weight) {
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("a weight must be 0 to " + MAX_WEIGHT + ", not " + weight);
        }
    }
}
