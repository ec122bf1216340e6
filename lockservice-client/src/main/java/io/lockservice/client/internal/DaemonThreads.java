package io.lockservice.client.internal;

/**
 * Starts background threads that do not keep the JVM running.
 *
 * @hidden
 */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Runs {@code work} on a new daemon thread with this name. */
    public static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
