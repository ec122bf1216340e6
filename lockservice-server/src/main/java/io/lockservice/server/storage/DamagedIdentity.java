package io.lockservice.server.storage;

/** The identity file of a data directory is damaged, so it is not certain which replica the data belongs to. */
public final class DamagedIdentity extends UnusableDataException {
    static final String WHAT_TO_DO =
            "So it is not certain whose data this is: move the data directory aside and let the"
                    + " replica rejoin its cell with an empty one; the only replica of a cell needs a backup.";

    private static final long serialVersionUID = 1L;

    DamagedIdentity(String message) {
        super(message);
    }

    DamagedIdentity(String message, Throwable cause) {
        super(message, cause);
    }
}
