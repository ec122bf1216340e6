/**
 * The command {@code lockservice-zookeeper-copy}, which copies a tree of znodes from one ensemble or cell to another. A {@code Copy} reads
 * both trees, plans the changes, checks that nothing prevents them, and applies them. The command uses only requests that exist in
 * ZooKeeper 3.4, so the source and the target can each be any ZooKeeper ensemble or a cell.
 */
@NullMarked
package io.lockservice.zookeeper.copy;

import org.jspecify.annotations.NullMarked;
