/**
 * The {@code lockctl} commands for permissions: ACL files, the ACLs of nodes, and ACL rules.
 *
 * <p>{@code acl test} stays in {@code cli.node}, because its class was released there.
 */
@NullMarked
package io.lockservice.client.cli.acl;

import org.jspecify.annotations.NullMarked;
