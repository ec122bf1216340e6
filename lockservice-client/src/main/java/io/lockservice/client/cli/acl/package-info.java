/**
 * Commands that decide who may do what: ACL files, the ACLs of nodes, and rules.
 *
 * <p>{@code acl test} is in {@code cli.node}, where programs of earlier releases know it.
 */
@NullMarked
package io.lockservice.client.cli.acl;

import org.jspecify.annotations.NullMarked;
