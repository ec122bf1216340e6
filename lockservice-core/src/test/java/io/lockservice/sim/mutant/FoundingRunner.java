package io.lockservice.sim.mutant;

import io.lockservice.sim.Founding;
import io.lockservice.sim.SimulationFailure;
import io.lockservice.sim.cluster.Trace;
import java.util.function.LongFunction;

/** Same as {@link SeedRunner}, for runs in which all voters lose their disks. */
public final class FoundingRunner implements LongFunction<String> {
    /** Called by reflection. */
    public FoundingRunner() {}

    @Override
    public String apply(long seed) {
        try {
            Founding.run(seed, Trace.OFF);
            return "";
        } catch (SimulationFailure failure) {
            return failure.invariant();
        }
    }
}
