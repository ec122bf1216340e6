package io.lockservice.client.watch;

import java.util.List;

/**
 * One update of a {@link TreeCache}, which may cover several revisions.
 *
 * @param revision the copy now shows the cell as it was at this revision
 * @param changes the nodes that were created, written or deleted, in the order of their names
 * @param isFirst whether the copy was loaded for the first time. Then all nodes count as created
 * @param isOtherCell whether the cell was created again or restored from a backup since the last update. Also true if all replicas were
 *     replaced while the client was out of touch with the cell
 */
public record TreeUpdate(long revision, List<NodeChange> changes, boolean isFirst, boolean isOtherCell) {}
