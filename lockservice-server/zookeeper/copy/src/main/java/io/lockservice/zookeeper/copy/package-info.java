/**
 * The command {@code lockservice-zookeeper-copy}, which copies a tree of znodes from one ensemble or cell to another. A {@code Copy} reads
 * both trees, makes a plan, checks it for obstacles, and writes it. It needs only requests that ZooKeeper 3.4 has, so either side can be
 * any ZooKeeper or a cell.
 */
@NullMarked
package io.lockservice.zookeeper.copy;

import org.jspecify.annotations.NullMarked;
