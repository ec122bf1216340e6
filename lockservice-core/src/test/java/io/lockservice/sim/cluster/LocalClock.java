package io.lockservice.sim.cluster;

/**
 * A monotonic clock with a random request id that runs slightly faster than true time. It stands still while its machine is
 * suspended.
 */
public final class LocalClock {
    private final double rate;
    private long anchorTrue;
    private long anchorLocal;
    private boolean suspended;

    /** A clock that shows {@code originNanos} at true time 0 and runs {@code rate} times as fast as true time. */
    public LocalClock(long originNanos, double rate) {
        this.anchorLocal = originNanos;
        this.rate = rate;
    }

    /** The value of the clock at a true time. */
    public long read(long trueNanos) {
        return suspended ? anchorLocal : anchorLocal + (long) ((trueNanos - anchorTrue) * rate);
    }

    /** The true time that it takes the clock to advance by {@code localNanos}. */
    public long trueDuration(long localNanos) {
        return (long) Math.ceil(localNanos / rate);
    }

    /** Stops the clock. */
    public void suspend(long trueNanos) {
        anchorLocal = read(trueNanos);
        suspended = true;
    }

    /** Restarts the clock from the value at which it stopped. */
    public void resume(long trueNanos) {
        anchorTrue = trueNanos;
        suspended = false;
    }

    /** Whether the clock stands still. */
    public boolean isSuspended() {
        return suspended;
    }
}
