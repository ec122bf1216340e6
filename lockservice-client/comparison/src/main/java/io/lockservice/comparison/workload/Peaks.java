package io.lockservice.comparison.workload;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The highest throughput that each workload has reached on one warm cluster. */
public final class Peaks {
    private final Map<String, Peak> highest = new HashMap<>();

    record Peak(int clients, double perSecond) {}

    void measured(String workload, Peak peak) {
        highest.merge(workload, peak, (before, now) -> now.perSecond() > before.perSecond() ? now : before);
    }

    /** Null if the workload was not measured. */
    @Nullable
    Peak of(String workload) {
        return highest.get(workload);
    }
}
