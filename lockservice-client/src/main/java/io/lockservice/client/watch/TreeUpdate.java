package io.lockservice.client.watch;

import java.util.List;

/**
 * One update of a {@link TreeCache}, which may cover several revisions.
 *
 * @param revision the revision of the cell that the cache now reflects
 * @param changes the nodes that were created, written or deleted, in the order of their names
 * @param isFirst whether this is the initial load of the cache, in which all nodes are reported as created
 * @param isOtherCell whether the cell appears to be a different one than at the last update. This happens if the cell was recreated, was
 *     restored from a backup, or had all its replicas replaced while the client was disconnected
 */
public record TreeUpdate(long revision, List<NodeChange> changes, boolean isFirst, boolean isOtherCell) {}
