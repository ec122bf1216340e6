package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.sim.cluster.Conditions;
import java.util.SplittableRandom;

/** Sends bursts of reads, so that some reach a follower while its question to the leader is open. Their revisions must not go back. */
final class FleetClient {
    private static final ClientCall READ = ClientCall.of(new Request.GetStat(Name.root(Conditions.CELL), false));

    private final Caller caller;
    private final SplittableRandom random;
    private final Timetable times;
    private boolean isFinished;

    FleetClient(Caller caller, SplittableRandom random, Timetable times) {
        this.caller = caller;
        this.random = random;
        this.times = times;
    }

    void start() {
        if (isFinished) {
            return;
        }
        for (int i = 0; i < 40; i++) {
            times.after(1 + random.nextLong(40 * MS), () -> caller.call(READ, 1, 400, 0, told -> {}));
        }
        times.after(1 + random.nextLong(400 * MS), this::start);
    }

    void finish() {
        isFinished = true;
    }
}
