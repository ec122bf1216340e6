package io.lockservice.wire;

/** Bytes cannot be decoded: they are damaged, truncated, or in a format that this version does not know. */
public final class WireException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean needsNewerVersion;

    /** A wire exception described by {@code message}. */
    public WireException(String message) {
        this(message, false);
    }

    private WireException(String message, boolean needsNewerVersion) {
        super(message);
        this.needsNewerVersion = needsNewerVersion;
    }

    /** The bytes say that a newer version wrote them. {@code what} is the subject of the message. */
    public static WireException ofNewerVersion(String what) {
        return new WireException(what + " needs a newer version of this program", true);
    }

    /** Whether {@link #ofNewerVersion} made this. */
    public boolean needsNewerVersion() {
        return needsNewerVersion;
    }
}
