package io.lockservice.client.txn;

import io.lockservice.api.Stat;
import io.vertx.core.json.JsonObject;

/** A condition that the cell checks before it executes any step of a {@link Transaction}. Immutable. */
public final class Guard {
    final JsonObject json;

    private Guard(JsonObject json) {
        this.json = json;
    }

    /** Holds if the node exists. */
    public static Guard exists(String name) {
        return new Guard(JsonObject.of("name", name, "exists", true));
    }

    /** Holds if the node does not exist. */
    public static Guard absent(String name) {
        return new Guard(JsonObject.of("name", name, "exists", false));
    }

    /** Holds if the node has not been written, deleted or recreated since {@code stat} was read. */
    public static Guard unchanged(Stat stat) {
        return version(stat.name(), stat.instance(), stat.contentGeneration());
    }

    /** Holds if the node exists with this {@linkplain Stat#instance instance number} and this content generation. */
    public static Guard version(String name, long instance, long contentGeneration) {
        return new Guard(JsonObject.of("name", name, "instance", instance, "contentGeneration", contentGeneration));
    }

    /**
     * Holds if the node still has this {@linkplain Stat#instance instance number}, so it was not deleted and created again. Its content may
     * have changed.
     */
    public static Guard instance(String name, long instance) {
        return new Guard(JsonObject.of("name", name, "instance", instance));
    }

    /**
     * Holds if the node has this content generation. The generation starts anew if the node is deleted and created again, so prefer
     * {@link #unchanged}.
     */
    public static Guard contentGeneration(String name, long contentGeneration) {
        return new Guard(JsonObject.of("name", name, "contentGeneration", contentGeneration));
    }

    /** Holds if this sequencer is valid, which means that its holder still has the lock. The holder may be another session. */
    public static Guard held(String sequencer) {
        return new Guard(JsonObject.of("sequencer", sequencer));
    }

    /** Holds if the session with this id is alive. */
    public static Guard alive(String session) {
        return new Guard(JsonObject.of("session", session));
    }

    /** Holds if the cell's leader has not changed since an earlier transaction. Pass that transaction's {@link TransactionResult#epoch}. */
    public static Guard epoch(long epoch) {
        return new Guard(JsonObject.of("epoch", epoch));
    }

    /**
     * Returns a guard that keeps the transactions of a session in order when several are in flight at once. The cell stores a sequence
     * number for each session, its <i>turn</i>, which starts at 0.
     *
     * <ul>
     *   <li>The guard holds if {@code from <= turn < next}.
     *   <li>If all guards of the transaction hold, the turn becomes {@code next}, even if a step fails.
     * </ul>
     *
     * <p>For example, give a session's first transaction {@code turn(0, 1)} and its second {@code turn(1, 2)}. If the second overtakes the
     * first, its guard fails.
     */
    public static Guard turn(long from, long next) {
        return new Guard(JsonObject.of("from", from, "turn", next));
    }

    /**
     * Returns a guard that always holds. It sets the session's transaction sequence number to {@code next}, as {@link #turn(long, long)}
     * does, but does not check the old value.
     */
    public static Guard turn(long next) {
        return new Guard(JsonObject.of("turn", next));
    }

    boolean setsSessionTurn() {
        return json.containsKey("turn");
    }
}
