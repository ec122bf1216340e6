/** Formats the server's log, and limits floods of messages. Programs that embed replicas configure {@code java.util.logging} themselves. */
@NullMarked
package io.lockservice.server.logging;

import org.jspecify.annotations.NullMarked;
