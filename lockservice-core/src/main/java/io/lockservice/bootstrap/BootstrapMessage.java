package io.lockservice.bootstrap;

import io.lockservice.log.Configuration;

/**
 * Messages by which replicas bootstrap a cell and find the one they belong to. Any message may be lost, delayed, duplicated
 * or reordered.
 */
public sealed interface BootstrapMessage {
    /**
     * Sent to all known replicas by a replica that belongs to no cell as far as it knows: it asks to join with its
     * current data.
     */
    record Hello() implements BootstrapMessage {}

    /**
     * Reply to {@link Hello} by a replica that does not know a cell either.
     *
     * @param incarnation of the data of the replica that sent the {@link Hello}. If it has lost that data since, it
     *     ignores the reply
     */
    record Blank(long incarnation) implements BootstrapMessage {}

    /**
     * Tells an initial member the initial configuration: sent when the cell is bootstrapped, and as a reply to {@link Hello}.
     *
     * @param configuration the first members
     */
    record Bootstrapped(Configuration configuration) implements BootstrapMessage {}

    /**
     * Like {@link Blank}, but from a replica on which a backup was restored.
     *
     * @param incarnation see {@link Blank}
     * @param revision of the cell that was backed up
     * @param slot after which a cell bootstrapped from the backup continues
     */
    record Restored(long incarnation, long revision, long slot) implements BootstrapMessage {}

    /**
     * The address of the sender, according to its own configuration file.
     *
     * @param host name or address
     * @param bus port of the event bus
     * @param http port of the HTTP API
     */
    record Here(String host, int bus, int http) implements BootstrapMessage {}
}
