package io.lockservice.server.backup;

/**
 * The status of the scheduled backups, as the leader knows it.
 *
 * @param lastSuccessUnixMs when the newest backup was taken, in milliseconds since 1970, or 0 if none is known
 * @param failures number of failed attempts since then
 * @param problem the reason of the last failure since then, or empty
 */
public record BackupStatus(long lastSuccessUnixMs, int failures, String problem) {
    /** Before the first backup. */
    public static final BackupStatus NONE = new BackupStatus(0, 0, "");

    BackupStatus succeeded(long unixMs) {
        return new BackupStatus(unixMs, 0, "");
    }

    BackupStatus failed(String reason) {
        return new BackupStatus(lastSuccessUnixMs, failures + 1, reason);
    }

    /** The newest backup in the directory was taken at {@code unixMs}. Keeps the failures, unless that backup is news. */
    BackupStatus found(long unixMs) {
        return unixMs > lastSuccessUnixMs ? succeeded(unixMs) : new BackupStatus(unixMs, failures, problem);
    }
}
