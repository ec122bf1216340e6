package io.lockservice.client.watch;

/** Learns how a {@link TreeCache} changes, one call at a time. If a call throws, that is logged, and the cache keeps following the cell. */
@FunctionalInterface
public interface TreeListener extends OutageListener {
    /** Called after the {@link TreeCache} has changed. The cache does not change again until this method returns. */
    void changed(TreeUpdate update);
}
