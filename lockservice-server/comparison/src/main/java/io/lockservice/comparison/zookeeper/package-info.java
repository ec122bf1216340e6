/** Starts ZooKeeper, and uses it or a cell with Curator's recipes. Nothing here measures. */
@NullMarked
package io.lockservice.comparison.zookeeper;

import org.jspecify.annotations.NullMarked;
