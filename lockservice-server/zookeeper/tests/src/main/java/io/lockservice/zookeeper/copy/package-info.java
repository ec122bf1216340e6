/** A program that copies znodes between ZooKeeper and a cell. */
@NullMarked
package io.lockservice.zookeeper.copy;

import org.jspecify.annotations.NullMarked;
