/** Who a ZooKeeper client is, and what the ACL of a znode allows it. */
@NullMarked
package io.lockservice.server.zookeeper.auth;

import org.jspecify.annotations.NullMarked;
