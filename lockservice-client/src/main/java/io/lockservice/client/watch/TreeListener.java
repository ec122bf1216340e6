package io.lockservice.client.watch;

/** Learns how a {@link TreeCache} changes, one call at a time. If a call throws, that is logged, and the copy goes on. */
@FunctionalInterface
public interface TreeListener extends OutageListener {
    /** The copy has changed. It stays as it is until this method returns. */
    void changed(TreeUpdate update);
}
