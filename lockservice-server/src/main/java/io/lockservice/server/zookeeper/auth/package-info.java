/**
 * The logins of ZooKeeper clients, and the ACLs of znodes. A ZooKeeper login never changes the principal to which the cell's own ACLs and
 * quotas apply.
 */
@NullMarked
package io.lockservice.server.zookeeper.auth;

import org.jspecify.annotations.NullMarked;
