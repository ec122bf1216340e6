package io.lockservice.spring.boot.methods;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One call of a job's method, from the moment at which the scheduler fires until the tick has a result. A stop interrupts the call while it
 * waits, but not while the method runs or its success is being recorded. This class is thread-safe.
 */
final class Firing {
    private static final ScopedValue<Firing> CURRENT = ScopedValue.newInstance();

    private final String job;
    private final @Nullable Instant planned;

    // This object's monitor guards these fields.
    private @Nullable Thread thread;
    private boolean isWorking;
    private boolean isStopping;

    /** {@code planned} is the time for which a trigger has planned this firing, or null if the job has no trigger. */
    Firing(String job, @Nullable Instant planned) {
        this.job = job;
        this.planned = planned;
    }

    /** Returns the firing of this job that the calling thread executes. A call by the application gets a firing that is never stopped. */
    static Firing currentOf(String job) {
        return CURRENT.isBound() && CURRENT.get().job.equals(job) ? CURRENT.get() : new Firing(job, null);
    }

    String job() {
        return job;
    }

    @Nullable
    Instant planned() {
        return planned;
    }

    /** Runs {@code task} on a new thread, and returns that thread. */
    synchronized Thread start(Runnable task) {
        thread = Thread.ofPlatform()
                .name("job-" + job.substring(job.lastIndexOf('/') + 1))
                .start(() -> ScopedValue.where(CURRENT, this).run(task));
        return thread;
    }

    synchronized void beginAttempt() throws InterruptedException {
        if (isStopping) {
            throw new InterruptedException("the application is stopping");
        }
        isWorking = true;
    }

    synchronized void attemptFailed() {
        isWorking = false;
        interruptIfWaiting();
    }

    /** Lets a running attempt finish, and leaves any further attempt to the other instances. */
    synchronized void stop() {
        isStopping = true;
        interruptIfWaiting();
    }

    synchronized boolean isStopping() {
        return isStopping;
    }

    private void interruptIfWaiting() {
        if (isStopping && !isWorking && thread != null) {
            thread.interrupt();
        }
    }
}
