/** The HTTP handlers for ACLs, ACL rules, and the identity of the caller. */
@NullMarked
package io.lockservice.server.http.resource.acl;

import org.jspecify.annotations.NullMarked;
