package io.lockservice.client.internal.log;

/** Detects that the JVM is exiting. */
public final class JvmExit {
    private static final Thread NO_HOOK = new Thread(null, () -> {}, "never started", 0, false);

    private JvmExit() {}

    /** Returns whether the JVM has started its shutdown hooks. Any thread may call this method. */
    public static boolean hasBegun() {
        try {
            return Runtime.getRuntime().removeShutdownHook(NO_HOOK);
        } catch (IllegalStateException exiting) {
            return true;
        }
    }
}
