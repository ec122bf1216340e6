/** Tests of the port for ZooKeeper clients. */
@NullMarked
package io.lockservice.zookeeper;

import org.jspecify.annotations.NullMarked;
