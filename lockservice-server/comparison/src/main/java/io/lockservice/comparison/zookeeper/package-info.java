/** Starts ZooKeeper for the comparison, and runs Curator's recipes against ZooKeeper or a cell. The measuring is done elsewhere. */
@NullMarked
package io.lockservice.comparison.zookeeper;

import org.jspecify.annotations.NullMarked;
