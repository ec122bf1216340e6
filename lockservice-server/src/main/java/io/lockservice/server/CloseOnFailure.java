package io.lockservice.server;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;

/** Closes opened resources in reverse order if a later step fails. For use by one thread. */
final class CloseOnFailure implements AutoCloseable {
    private static final Logger LOG = System.getLogger(CloseOnFailure.class.getName());

    private final Deque<Step> steps = new ArrayDeque<>();

    /** Closes one resource. */
    interface Step {
        void run() throws Exception;
    }

    /** Registers {@code step}, which closes the resource that was just opened. */
    void add(Step step) {
        steps.push(step);
    }

    /** Keeps all resources open, because every step succeeded. */
    void keepOpen() {
        steps.clear();
    }

    /** Closes the resources. Failures are only logged, so that they do not hide the original one. */
    @Override
    public void close() {
        while (!steps.isEmpty()) {
            try {
                steps.pop().run();
            } catch (Exception failed) {
                LOG.log(Level.DEBUG, "a failed start could not close a resource", failed);
            }
        }
    }
}
