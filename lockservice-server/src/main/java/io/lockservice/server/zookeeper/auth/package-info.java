/** The logins of ZooKeeper clients, and the ACLs of znodes. They never change who a client is for the cell's own ACLs and quotas. */
@NullMarked
package io.lockservice.server.zookeeper.auth;

import org.jspecify.annotations.NullMarked;
