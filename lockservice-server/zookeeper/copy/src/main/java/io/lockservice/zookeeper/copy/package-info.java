/**
 * The command {@code lockservice-zookeeper-copy}. A {@link io.lockservice.zookeeper.copy.Copy} reads both trees, makes a plan, checks it
 * for obstacles, and writes it. It uses only requests that ZooKeeper 3.4 has, so either side can be any ZooKeeper or a cell.
 */
@NullMarked
package io.lockservice.zookeeper.copy;

import org.jspecify.annotations.NullMarked;
