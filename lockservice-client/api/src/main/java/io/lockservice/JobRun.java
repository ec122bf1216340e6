package io.lockservice;

/**
 * One attempt to complete a tick of a scheduled job. A run that dies just before its success is recorded is repeated, so use the tick to
 * make the job's effects idempotent, and the hold's token to fence them.
 */
public interface JobRun {
    /** Returns the number of the tick, which is the same in all of its runs. */
    long tick();

    /** Returns the number of this run among the runs of its tick on all hosts, from 1. */
    int attempt();

    /** Returns the hold of the job's lock. The client closes it after the run. */
    Hold hold();
}
