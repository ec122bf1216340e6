/** Starts ZooKeeper and uses it with Curator's recipes. Nothing here measures. */
@NullMarked
package io.lockservice.comparison.zookeeper;

import org.jspecify.annotations.NullMarked;
