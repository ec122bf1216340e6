package io.lockservice.spring.boot.shutdown;

import java.util.Arrays;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.PriorityOrdered;

/**
 * Keeps the JVM running while a daemon thread closes the context. The stop ends the threads that did so until then, and the JVM would
 * end with status 0 before the locks are released.
 */
public final class DaemonCloser implements ApplicationListener<ContextClosedEvent>, PriorityOrdered {
    private static final long POLL_INTERVAL_MS = 50;

    /** From the end of the stop to {@link System#exit}. A thread of a pool may neither call that nor end. */
    private static final long TIME_TO_EXIT_MS = 1_000;

    /** Other listeners may end those threads. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        Thread closer = Thread.currentThread();
        if (closer.isDaemon()) {
            Thread.ofPlatform().name("lockservice-stop").daemon(false).start(() -> await(closer));
        }
    }

    private static void await(Thread closer) {
        try {
            while (Arrays.stream(closer.getStackTrace()).anyMatch(DaemonCloser::isClose)) {
                closer.join(POLL_INTERVAL_MS);
            }
            closer.join(TIME_TO_EXIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether {@code frame} is a call of a context's {@code close()}. */
    public static boolean isClose(StackTraceElement frame) {
        return frame.getClassName().equals(AbstractApplicationContext.class.getName())
                && frame.getMethodName().equals("close");
    }
}
