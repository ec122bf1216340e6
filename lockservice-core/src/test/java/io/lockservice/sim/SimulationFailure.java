package io.lockservice.sim;

/** A failed run, with the command that repeats it. */
public final class SimulationFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;
    private final long seed;

    /** {@code test} is the test that repeats the run with {@code -Dsim.seed}. */
    SimulationFailure(String test, long seed, String invariant, Throwable cause) {
        super(
                "seed " + seed + " violates " + invariant + ": " + cause.getMessage()
                        + "\nSee it happen: .ci/test " + test + " -Dsim.seed="
                        + seed,
                cause);
        this.seed = seed;
        this.invariant = invariant;
    }

    /** The violated invariant. */
    public String invariant() {
        return invariant;
    }

    /** The seed of the run. */
    public long seed() {
        return seed;
    }
}
