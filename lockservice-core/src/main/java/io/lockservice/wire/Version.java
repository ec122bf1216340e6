package io.lockservice.wire;

/**
 * The versions of the messages between replicas and of the commands in the log. {@link Feature} says what each one adds. A
 * replica sends its version with every message, and its peers send it only what that version understands.
 */
public final class Version {
    /** Messages of this version have no version number. So a message without one comes from this version. */
    public static final int FIRST = 1;

    /** The version of this program. */
    public static final int CURRENT = 11;

    /** Versions are stored in spare bits, see {@link WireWriter#marked}. */
    public static final int HIGHEST = 63;

    private Version() {}
}
