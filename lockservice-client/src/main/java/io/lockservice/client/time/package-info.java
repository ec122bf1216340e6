/**
 * The client's timekeeping: its event loop, leases, and the detection of suspended machines.
 *
 * <p>Every other package reads the time from the loop, so that tests can control it.
 */
@NullMarked
package io.lockservice.client.time;

import org.jspecify.annotations.NullMarked;
