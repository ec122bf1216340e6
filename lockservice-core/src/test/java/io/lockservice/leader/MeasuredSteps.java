package io.lockservice.leader;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.ClientCall;
import java.lang.management.ManagementFactory;

/** Runs the steps of a leader that holds its log. The measure of work is the memory that a step allocates, which does not depend on the machine. */
final class MeasuredSteps {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final LeadingAlone leader;
    private long longest;
    private long lastCall;

    MeasuredSteps(LeadingAlone leader) {
        this.leader = leader;
    }

    /** Sends a call, and returns its number. */
    long call(ClientCall call) {
        step(() -> lastCall = leader.call(call));
        return lastCall;
    }

    /** Lets this time pass, and chooses all commands. */
    void pass(long ms) {
        for (long left = ms; left > 0; left -= 10) {
            finish();
            step(() -> leader.passMs(10));
        }
        finish();
    }

    /** Chooses all commands, one in each step. */
    void finish() {
        while (leader.hasWork()) {
            step(leader::chooseOneIfAny);
        }
    }

    /** The bytes of the longest step. */
    long longest() {
        return longest;
    }

    private void step(Runnable action) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        action.run();
        longest = Math.max(longest, THREADS.getCurrentThreadAllocatedBytes() - before);
    }
}
