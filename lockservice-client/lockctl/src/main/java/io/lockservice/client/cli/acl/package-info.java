/**
 * The {@code lockctl} commands for permissions: ACL files, the ACLs of nodes, and ACL rules.
 *
 * <p>The command {@code acl test} is in {@code cli.node} instead. Its class was in that package in an earlier release, so moving the class
 * would break compatibility.
 */
@NullMarked
package io.lockservice.client.cli.acl;

import org.jspecify.annotations.NullMarked;
