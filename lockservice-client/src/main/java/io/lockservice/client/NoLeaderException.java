package io.lockservice.client;

import org.jspecify.annotations.Nullable;

/**
 * The deadline passed and nothing was executed, so it is safe to try again later. The possible causes are:
 *
 * <ul>
 *   <li>No replica could be reached ({@code unreachable}).
 *   <li>The reachable replicas had no leader or were overloaded.
 *   <li>The reachable replicas belonged to another cell ({@code wrong-cell-id}).
 *   <li>The session was in jeopardy ({@code in-jeopardy}).
 * </ul>
 */
public final class NoLeaderException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the code of the last failure. */
    public NoLeaderException(String code, String detail, @Nullable Throwable cause) {
        super(code, detail, cause);
    }
}
