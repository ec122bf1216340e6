package io.lockservice.client.lock;

import org.jspecify.annotations.Nullable;

/** What a {@link LocalQueue} orders: a request for a lock, or one lock of a transaction. Confined to the loop. */
interface QueueEntry {
    LockOptions options();

    /** Whether the entry does not wait for others. */
    boolean isTryLock();

    /** The grant that the program holds through this entry; null before and after that. */
    @Nullable
    SessionGrant grant();

    /** Whether the program has finished with this entry, and only the cell has yet to confirm that. */
    boolean isLeaving();

    /** Whether {@code actor} has this entry or its grant. False for an empty actor, which may be anybody. */
    boolean belongsToActor(String actor);

    /** Earlier entries have left, so this one may ask the cell. */
    void reachedHead();

    /** Gets the lock through the grant of another reader. The entry is no longer in the queue. */
    void share(SessionGrant with);

    /** The entry cannot get the lock, and has to leave. */
    void fail(Throwable why);

    /** The entry does not wait for the entries ahead of it, and has to leave. */
    default void giveUp(WaitResult result) {
        fail(result.toLock().cause());
    }
}
