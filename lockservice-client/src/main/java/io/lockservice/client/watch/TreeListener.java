package io.lockservice.client.watch;

/**
 * Receives the updates of a {@link TreeCache}. Calls never overlap. If the listener throws, the exception is logged and the cache continues
 * to update.
 */
@FunctionalInterface
public interface TreeListener extends OutageListener {
    /** Called after the {@link TreeCache} has changed. The cache does not change again until this method returns. */
    void changed(TreeUpdate update);
}
