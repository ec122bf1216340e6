package io.lockservice.client.cli.program;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.IntConsumer;

/** Handles signals. This uses reflection because the compiler warns of {@code sun.misc.Signal}, which is Java's only API for them. */
final class Signals {
    static final int NONE = 0;
    static final int HUP = 1;
    static final int INT = 2;
    static final int QUIT = 3;
    static final int TERM = 15;

    /** If a signal ends a process, the exit status is this plus the signal's number. */
    static final int STATUS_BASE = 128;

    static final String SHELL = "/bin/sh";

    private Signals() {}

    /** From now on, gives the signal's number to {@code action}. A signal that this process ignores stays ignored. */
    static void handle(String name, IntConsumer action) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object ignored = handlerType.getField("SIG_IGN").get(null);
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            int number = (int) signalType.getMethod("getNumber").invoke(signal);
            Object handler = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handlerType}, (proxy, method, arguments) -> {
                        action.accept(number);
                        return null;
                    });
            if (ignored.equals(handle.invoke(null, signal, handler))) {
                // The caller wants it ignored, also by the command.
                handle.invoke(null, signal, ignored);
            }
        } catch (ReflectiveOperationException unavailable) {
            System.getLogger(Signals.class.getName())
                    .log(System.Logger.Level.DEBUG, "this system lacks the signal " + name, unavailable);
        }
    }

    /** Sends a signal through a shell, because Java sends only TERM and KILL. Does nothing if the process has ended. */
    static void send(String name, ProcessHandle process) throws IOException {
        if (!process.isAlive()) {
            return;
        }
        Process kill = new ProcessBuilder(SHELL, "-c", "kill -" + name + " " + process.pid()).start();
        if (kill.onExit().join().exitValue() != 0 && process.isAlive()) {
            throw new IOException(
                    "kill has failed for process " + process.pid() + ", which may belong to another user");
        }
    }

    /** Ends this process with INT. Returns if that is impossible, as for the first process of a container, or without a shell. */
    static void dieOfInterrupt() {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            signalType
                    .getMethod("handle", signalType, handlerType)
                    .invoke(
                            null,
                            signalType.getConstructor(String.class).newInstance("INT"),
                            handlerType.getField("SIG_DFL").get(null));
            // Java raises only signals that have a handler.
            send("INT", ProcessHandle.current());
        } catch (ReflectiveOperationException | IOException unavailable) {
            System.getLogger(Signals.class.getName())
                    .log(System.Logger.Level.DEBUG, "this process cannot signal itself", unavailable);
        }
    }
}
