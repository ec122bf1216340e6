package io.lockservice.server.backup;

/** No backup was written. The message tells the operator why and what to do. */
public final class BackupRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BackupRefused(String message) {
        super(message);
    }
}
