package io.lockservice.client;

import org.jspecify.annotations.Nullable;

/**
 * The deadline passed and nothing was executed. Either no replica could be reached ({@code unreachable}), or the reachable ones
 * had no leader or were overloaded, or belonged to another cell ({@code wrong-cell-id}), or the
 * session was in jeopardy ({@code in-jeopardy}). It is safe to try again later.
 */
public final class NoLeaderException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the code of the last failure. */
    public NoLeaderException(String code, String detail, @Nullable Throwable cause) {
        super(code, detail, cause);
    }
}
