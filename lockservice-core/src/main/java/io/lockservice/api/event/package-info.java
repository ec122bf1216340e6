/**
 * The events that the cell reports to watchers and to single sessions.
 *
 * <p>Values only. {@code cell.event} stores them.
 */
@NullMarked
package io.lockservice.api.event;

import org.jspecify.annotations.NullMarked;
