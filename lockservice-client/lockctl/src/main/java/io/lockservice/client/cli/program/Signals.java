package io.lockservice.client.cli.program;

import io.lockservice.signal.SignalHandlers;
import java.io.IOException;

/** The numbers of signals, and how to send one. */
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
            SignalHandlers.restoreDefault("INT");
            // Java raises only signals that have a handler.
            send("INT", ProcessHandle.current());
        } catch (IOException unavailable) {
            System.getLogger(Signals.class.getName())
                    .log(System.Logger.Level.DEBUG, "this process cannot signal itself", unavailable);
        }
    }
}
