package io.lockservice.programs;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Waits for other processes, which can only be asked again and again. An exception counts as "not yet". */
final class Waiting {
    /** On a busy machine, a node may need a minute to start. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration PAUSE = Duration.ofMillis(250);

    private Waiting() {}

    static void until(String what, Callable<Boolean> condition) {
        untilPasses(what, () -> {
            if (!condition.call()) {
                throw new AssertionError("it is not so");
            }
        });
    }

    static void untilPasses(String what, ThrowingRunnable step) {
        patiently(what).untilAsserted(() -> {
            try {
                step.run();
            } catch (Exception failure) {
                // Awaitility reports the last AssertionError, but not an exception that it has ignored.
                throw new AssertionError(failure.toString(), failure);
            }
        });
    }

    private static ConditionFactory patiently(String what) {
        return Awaitility.await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(PAUSE)
                .dontCatchUncaughtExceptions();
    }
}
