package io.lockservice.cell.state;

/**
 * Times that a replica measures itself, for the replies to reads. They are not part of the replicated state. All are in
 * milliseconds, and -1 if unknown.
 */
public interface Elapsed {
    /** No time is known. */
    Elapsed UNKNOWN = new Elapsed() {
        @Override
        public long leaseRemainingMs(String session) {
            return -1;
        }

        @Override
        public long sinceGrantMs(long token) {
            return -1;
        }

        @Override
        public long sinceQueuedMs(long ticket) {
            return -1;
        }

        @Override
        public long delayRemainingMs(long token) {
            return -1;
        }
    };

    /** Time left of a session's lease. */
    long leaseRemainingMs(String session);

    /** Time since the grant with this token was applied. */
    long sinceGrantMs(long token);

    /** Time since the queue entry with this ticket was added. */
    long sinceQueuedMs(long ticket);

    /** Time left of the lock-delay of the hold with this token. */
    long delayRemainingMs(long token);

    /** The replica's clock, since 1970. */
    default long wallMs() {
        return -1;
    }

    /** Whether the hold with this token has kept out a new request lately. */
    default boolean isBlocking(long token) {
        return false;
    }
}
