package io.lockservice.replica.line;

import io.lockservice.replica.Message;

/**
 * The priority of a message. Each lane overtakes those before it. So no lease and no session expires because other messages are
 * waiting for the peer, and the log does not wait for the clients that read large files. {@link SendQueue} still gives large
 * calls a share of a full line.
 */
public enum Lane {
    /** Calls and answers that are large. */
    LARGE_CALLS,
    /** Other messages that may be large, and small calls and answers. */
    BULK,
    /** Heartbeats, votes and keep-alives: small, and useless if they are late. */
    URGENT;

    /** A message up to this size takes little time on any line. */
    static final int SMALL_BYTES = 4 << 10;

    /** The lane of a message that is encoded in {@code bytes}. */
    public static Lane of(Message message, int bytes) {
        if (!message.isBulk()) {
            return URGENT;
        }
        return message instanceof Message.OfCalls && bytes > SMALL_BYTES ? LARGE_CALLS : BULK;
    }
}
