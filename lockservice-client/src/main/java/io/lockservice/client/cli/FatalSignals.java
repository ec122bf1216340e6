package io.lockservice.client.cli;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Lets more signals end the process as TERM does. They would end it without its shutdown hooks, and a command would run on without
 * its lock. This uses reflection because the compiler warns of {@code sun.misc.Signal}, which is Java's only API for signals.
 */
final class FatalSignals {
    private static final int FIRST_SIGNAL = 128;

    /** Java keeps USR2 and QUIT for itself. */
    private static final List<String> NAMES = List.of("USR1", "ALRM", "VTALRM", "XCPU");

    private FatalSignals() {}

    static void exitInOrder() {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object ignored = handlerType.getField("SIG_IGN").get(null);
            for (String name : NAMES) {
                Object signal = signalType.getConstructor(String.class).newInstance(name);
                int status =
                        FIRST_SIGNAL + (int) signalType.getMethod("getNumber").invoke(signal);
                Object exit = Proxy.newProxyInstance(
                        FatalSignals.class.getClassLoader(),
                        new Class<?>[] {handlerType},
                        (proxy, method, arguments) -> {
                            System.exit(status);
                            return null;
                        });
                if (ignored.equals(handle.invoke(null, signal, exit))) {
                    // The caller wants it ignored, also by the command.
                    handle.invoke(null, signal, ignored);
                }
            }
        } catch (ReflectiveOperationException unavailable) {
            System.getLogger(FatalSignals.class.getName())
                    .log(System.Logger.Level.DEBUG, "this system lacks the signals " + NAMES, unavailable);
        }
    }
}
