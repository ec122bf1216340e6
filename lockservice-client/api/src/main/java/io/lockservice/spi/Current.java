package io.lockservice.spi;

import io.lockservice.Hold;
import io.lockservice.JobRun;
import java.util.List;

/** The values that a framework binds while a method with {@link io.lockservice.Locked} or {@link io.lockservice.Once} runs. */
public final class Current {
    /** The holds of all such methods on the thread's stack. The hold of the innermost method is the last one. */
    public static final ScopedValue<List<Hold>> HOLDS = ScopedValue.newInstance();

    /** The run of the innermost job. */
    public static final ScopedValue<JobRun> JOB_RUN = ScopedValue.newInstance();

    private Current() {}
}
