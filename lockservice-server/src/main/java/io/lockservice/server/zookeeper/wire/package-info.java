/** The wire format of ZooKeeper's protocol: frames, operation codes and errors. */
@NullMarked
package io.lockservice.server.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
