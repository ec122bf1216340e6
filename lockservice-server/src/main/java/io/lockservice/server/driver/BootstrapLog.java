package io.lockservice.server.driver;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Logs what a replica waits for while it is in no cell. Not thread-safe. */
final class BootstrapLog {
    private static final Logger LOG = System.getLogger(BootstrapLog.class.getName());

    /** Replicas that start together find each other sooner, and need no advice. */
    private static final long QUIET_NANOS = 5_000_000_000L;

    private final int self;
    private String reason = "";
    private String logged = "";
    private long sinceNanos;

    BootstrapLog(int self) {
        this.self = self;
    }

    /** Logs a reason once, when it has lasted for a while. */
    void update(String current, long nowNanos) {
        if (!current.equals(reason)) {
            reason = current;
            sinceNanos = nowNanos;
        } else if (!reason.isEmpty() && !reason.equals(logged) && nowNanos - sinceNanos >= QUIET_NANOS) {
            logged = reason;
            LOG.log(Level.INFO, "replica {0}: {1}", self, reason);
        }
    }
}
