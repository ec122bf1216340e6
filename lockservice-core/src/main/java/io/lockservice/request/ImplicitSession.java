package io.lockservice.request;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A session that the cell opens for one lock or one instance of a service, and ends with that. Its id begins with a mark and a key. So any
 * replica knows such a session, even after its end, and a repeated request finds it without a table. Commands depend on this layout.
 */
public final class ImplicitSession {

    private static final String MARK = "i_";
    private static final int PREFIX_CHARS = MARK.length() + 2 * Long.BYTES;

    /** A request can die between its steps. Its session must not outlast it by a lease of hours. */
    private static final long LONGEST_WAITING_LEASE_MS = 10_000;

    private ImplicitSession() {}

    public static boolean is(@Nullable String id) {
        return id != null && id.startsWith(MARK) && id.length() > PREFIX_CHARS;
    }

    /** The start of the ids of all sessions with this key. At most one of them lives for each principal. */
    public static String prefix(long key) {
        return MARK + HexFormat.of().toHexDigits(key);
    }

    /** The {@link #prefix} of an implicit session. */
    public static String prefixOf(String id) {
        return id.substring(0, PREFIX_CHARS);
    }

    /** The lease until the session has got its lock or its instance. */
    public static long waitingLeaseMs(long leaseMs) {
        return Math.min(leaseMs, LONGEST_WAITING_LEASE_MS);
    }
}
