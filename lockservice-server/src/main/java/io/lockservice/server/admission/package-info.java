/**
 * Admission control for all ports of a replica. HTTP, channels and ZooKeeper's port translate their protocols, and hand each request to its
 * {@link io.lockservice.server.admission.Caller}. This package checks access, counts rates, divides each
 * {@link io.lockservice.server.admission.Limit} among the tenants, and writes the audit log and the log of refusals.
 *
 * <p>Threading: the event loop of the replica.
 */
@NullMarked
package io.lockservice.server.admission;

import org.jspecify.annotations.NullMarked;
