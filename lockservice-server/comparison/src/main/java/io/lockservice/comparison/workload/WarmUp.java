package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Tally;
import java.util.List;

/** Gives each system the same operations before it is measured. By time, a system that starts slowly would get fewer of them. */
public final class WarmUp {
    private static final System.Logger LOG = System.getLogger(WarmUp.class.getName());
    private static final int CLIENTS = 64;

    /** Java discards compiled code when it meets a new kind of load, so each kind comes again. */
    private static final int PASSES = 2;

    private WarmUp() {}

    /** Runs this number each of locks, writes and reads, rounded up to equal shares. Loads without concurrency get one share. */
    public static void run(Site site, int operations) throws Exception {
        List<Participant> all = site.participants().take(CLIENTS);
        long share = (long) Math.ceil((double) operations / PASSES / CLIENTS);
        for (int pass = 0; pass < PASSES; pass++) {
            repeat(all, Participant::lockShared, share / CLIENTS);
            for (Operation each : List.<Operation>of(Participant::lock, Participant::write, Participant::read)) {
                repeat(all.subList(0, 1), each, share);
                repeat(all, each, share);
            }
        }
    }

    private static void repeat(List<Participant> clients, Operation operation, long turns) throws InterruptedException {
        Tally tally = Crew.repeat(clients, operation, turns);
        if (tally.failures() > 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    tally.failures() + " operations of the warm-up failed, the last one so: " + tally.lastFailure());
        }
    }
}
