package io.lockservice;

import io.lockservice.spi.Current;

/**
 * One attempt to complete a tick of a scheduled job. A run that dies just before its success is recorded is repeated, so use the tick to
 * make the job's effects idempotent, and the hold's token to fence them.
 */
public interface JobRun {
    /**
     * Returns the run of the method with {@link Once} that the calling thread is in.
     *
     * @throws IllegalStateException if the thread is in no such method
     */
    static JobRun current() {
        return Current.JOB_RUN.orElseThrow(() -> new IllegalStateException("this thread is not in a method with @Once."
                + " The annotation applies only to calls that come from outside the Spring bean"));
    }

    /** Returns the number of the tick, which is the same in all of its runs. */
    long tick();

    /** Returns the number of this run among the runs of its tick on all hosts, from 1. */
    int attempt();

    /** Returns the hold of the job's lock. The client closes it after the run. */
    Hold hold();
}
