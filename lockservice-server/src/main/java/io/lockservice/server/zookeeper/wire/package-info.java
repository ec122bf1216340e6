/** The frames of ZooKeeper's protocol, its numbers, and the two ways in which a request fails. */
@NullMarked
package io.lockservice.server.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
