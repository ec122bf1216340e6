/**
 * The {@code lockctl} commands for permissions: ACL files, the ACLs of nodes, and ACL rules.
 *
 * <p>{@code acl test} is in {@code cli.node}, because moving its released class would break compatibility.
 */
@NullMarked
package io.lockservice.client.cli.acl;

import org.jspecify.annotations.NullMarked;
