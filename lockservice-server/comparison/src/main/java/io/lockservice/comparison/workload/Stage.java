package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.turn.Turns;

/** One system's running servers, and its place among the systems that take turns. */
public record Stage(Cluster cluster, Settings settings, Journal journal, Turns turns) {
    private static final double WARM_PERCENT = 6;
    private static final int MIN_PASSES = 3;

    /** Work that may fail. */
    public interface Work {
        /** Does it. */
        void run() throws Exception;
    }

    /** Repeats a pass until Java's compilers have little left to do. A fixed length would suit the system that is warm first. */
    public void warmUp(Work pass) throws Exception {
        for (int number = 1; number <= settings.warmPasses(); number++) {
            Usage before = Usage.now(cluster);
            pass.run();
            double percent = Usage.now(cluster).since(before).compilingPercent();
            journal.say("warm-up " + number + ": the compilers took " + Math.round(percent) + " %");
            if (number >= MIN_PASSES && percent < WARM_PERCENT) {
                return;
            }
        }
    }

    /** Does this as often as each figure is measured. */
    public void repeat(Work work) throws Exception {
        for (int turn = 0; turn < settings.turns(); turn++) {
            work.run();
        }
    }

    /** See {@link Journal#measure}. */
    public void measure(Subject subject, Journal.Workload workload) {
        journal.measure(subject, workload);
    }

    /** Waits until this system rests, and then until each of the others has had a turn. */
    public void endTurn() throws InterruptedException {
        Usage.awaitQuiet(cluster);
        turns.next();
    }

    /** The same after many writes. */
    public void endTurnOfWrites() throws InterruptedException {
        cluster.awaitPostponedWork();
        endTurn();
    }
}
