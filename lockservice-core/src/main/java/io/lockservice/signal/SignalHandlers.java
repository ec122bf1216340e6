package io.lockservice.signal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Installs signal handlers. Java's only API for them is {@code sun.misc.Signal}. This class calls it by reflection, because the compiler
 * warns of each direct use, and that warning cannot be suppressed.
 */
public final class SignalHandlers {
    private static final String SIGNAL = "sun.misc.Signal";
    private static final String HANDLER = "sun.misc.SignalHandler";

    private SignalHandlers() {}

    /**
     * Calls {@code action} with the signal's number, on a new thread, each time that the process receives the signal. A signal that the
     * process ignores stays ignored, so that child processes inherit that too. Does nothing if the system has no such signal.
     *
     * @param name a name such as {@code TERM}
     */
    public static void handle(String name, IntConsumer action) {
        try {
            Class<?> handlerType = Class.forName(HANDLER);
            Object signal = signal(name);
            int number = (int) signal.getClass().getMethod("getNumber").invoke(signal);
            Object handler = Proxy.newProxyInstance(
                    SignalHandlers.class.getClassLoader(), new Class<?>[] {handlerType}, (_, _, _) -> {
                        action.accept(number);
                        return null;
                    });
            Object ignore = handlerType.getField("SIG_IGN").get(null);
            if (ignore.equals(install(signal, handler))) {
                install(signal, ignore);
            }
        } catch (InvocationTargetException unavailable) {
            // The system has no such signal, or the JVM reserves it.
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this Java runtime lacks the module jdk.unsupported", e);
        }
    }

    /** Restores the operating system's default action for a signal that has a handler. */
    public static void restoreDefault(String name) {
        try {
            install(signal(name), Class.forName(HANDLER).getField("SIG_DFL").get(null));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the signal " + name + " cannot have a handler", e);
        }
    }

    private static Object signal(String name) throws ReflectiveOperationException {
        return Class.forName(SIGNAL).getConstructor(String.class).newInstance(name);
    }

    /** Returns the previous handler. */
    private static @Nullable Object install(Object signal, Object handler) throws ReflectiveOperationException {
        return signal.getClass()
                .getMethod("handle", signal.getClass(), Class.forName(HANDLER))
                .invoke(null, signal, handler);
    }
}
