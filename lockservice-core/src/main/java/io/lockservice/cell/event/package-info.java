/**
 * The newest events of a cell, and the events that its sessions have not acknowledged yet.
 *
 * <p>These events are part of the replicated state. Other code under {@code cell} decides which session gets which event.
 */
@NullMarked
package io.lockservice.cell.event;

import org.jspecify.annotations.NullMarked;
