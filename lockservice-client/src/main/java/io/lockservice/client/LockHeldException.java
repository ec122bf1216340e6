package io.lockservice.client;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import java.util.List;

/** The lock is not free. {@link #holders()} shows who holds it, since when and with which note. */
public final class LockHeldException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    private final transient List<Reply.Holder> holders;
    private final int waiters;

    /** Creates the exception with the lock's holders and the number of waiting sessions. */
    public LockHeldException(String detail, List<Reply.Holder> holders, int waiters) {
        super(ProblemCode.LOCK_HELD.label(), detail);
        this.holders = List.copyOf(holders);
        this.waiters = waiters;
    }

    /**
     * Returns the lock's holders at the time of the cell's reply. The list is empty if the cell did not answer in time, or if the client
     * refused the request locally, for example because the same session already holds the lock.
     */
    public List<Reply.Holder> holders() {
        return holders;
    }

    /** The number of sessions that wait for the lock; 0 if unknown. */
    public int waiters() {
        return waiters;
    }
}
