/**
 * Admission control for all ports of a replica. The HTTP, WebSocket and ZooKeeper front ends decode each request and pass it to a
 * {@link io.lockservice.server.admission.Caller}, which represents one identity on one connection. This package checks access, tracks
 * request rates, divides each {@link io.lockservice.server.admission.Limit} among the tenants, and writes the audit log and the log of
 * refusals.
 *
 * <p>Threading: the event loop of the replica.
 */
@NullMarked
package io.lockservice.server.admission;

import org.jspecify.annotations.NullMarked;
