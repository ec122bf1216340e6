package io.lockservice.spring.boot.shutdown;

import java.util.Arrays;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Keeps the JVM running while a daemon thread closes the context. The stop ends the threads that did so until then, and the JVM would
 * end with status 0 before the locks are released.
 */
final class DaemonCloser {
    private static final long LOOK_AGAIN_MS = 50;

    /** From the end of the stop to {@link System#exit}. A thread of a pool may neither call that nor end. */
    private static final long TIME_TO_EXIT_MS = 1_000;

    private DaemonCloser() {}

    /** Must be called on the thread that closes the context. */
    static void keepJvm() {
        Thread closer = Thread.currentThread();
        if (closer.isDaemon()) {
            Thread keeper = new Thread(() -> await(closer), "lockservice-stop");
            keeper.setDaemon(false);
            keeper.start();
        }
    }

    private static void await(Thread closer) {
        try {
            while (isClosing(closer)) {
                closer.join(LOOK_AGAIN_MS);
            }
            closer.join(TIME_TO_EXIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isClosing(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(AbstractApplicationContext.class.getName())
                        && frame.getMethodName().equals("doClose"));
    }
}
