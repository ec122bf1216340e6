package io.lockservice.server.driver;

import io.lockservice.log.Configuration;

/**
 * Decides what a replica does if its state has diverged from the majority's. All methods except {@link #warning} are
 * called on the replica's event loop and must not block.
 */
public interface DivergenceHandler {

    /**
     * Called when a comparison has found that this replica's state differs.
     *
     * @param cell the current members of the cell
     * @param slot the last applied slot
     * @return whether the replica keeps running with this state
     */
    boolean keepsRunning(Configuration cell, long slot, String reason);

    /** Called when everything up to {@code slot} is applied and all differences found on the way were reported. */
    void applied(long slot);

    /** Whether the replica must keep its log, because its state differs and can only be recomputed from the log. */
    boolean keepsLog();

    /**
     * A message for operators if this replica keeps running with a state that differs, or an empty text. Any thread.
     */
    String warning();
}
