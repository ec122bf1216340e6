package io.lockservice.server.http.resource.job;

/**
 * One attempt to complete a tick. Each grant of the job's lock begins at most one run, so the token identifies the run.
 *
 * @param attempt the number of the run among those of its tick, from 1
 * @param host the host name that the holder of the lock has given, or else its address; empty if both are unknown
 * @param startedMs when the run began, in milliseconds since 1970
 * @param durationMs negative if the run has not recorded a result
 * @param message why the run has failed; otherwise empty
 */
record Run(long tick, int attempt, long token, String host, long startedMs, long durationMs, String message) {
    /** Returns this run with its result. The clocks of two replicas can differ, so the duration is limited to at least 0. */
    Run ended(long nowMs, String why) {
        return new Run(tick, attempt, token, host, startedMs, Math.max(0, nowMs - startedMs), why);
    }

    /** Returns this run as one whose host has died or has been cut off. */
    Run abandoned() {
        return new Run(tick, attempt, token, host, startedMs, -1, "the run lost its lock before it recorded a result");
    }
}
