package io.lockservice.client;

/**
 * The session has ended, and all its locks are lost. To continue, open a new session: the client never replaces one
 * silently.
 */
public final class SessionExpiredException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    /** The code if the session expired. */
    public static final String EXPIRED = "session-expired";

    /** The code if this program closed the session. */
    public static final String CLOSED = "session-closed";

    private final boolean outcomeUnknown;

    SessionExpiredException(String code, String detail) {
        this(code, detail, false);
    }

    SessionExpiredException(String code, String detail, boolean outcomeUnknown) {
        super(code, detail);
        this.outcomeUnknown = outcomeUnknown;
    }

    @Override
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /**
     * Returns a copy of this exception for a write that was executed before the session ended. The copy has {@code more} appended to its
     * detail. Its {@link #outcomeUnknown()} returns true, because callers take false to mean that nothing was executed.
     *
     * @hidden
     */
    public SessionExpiredException afterWrite(String more) {
        return new SessionExpiredException(code(), detail() + ". " + more, true);
    }

    /** Whether this program closed the session; false if it expired. */
    public boolean closedHere() {
        return code().equals(CLOSED);
    }
}
