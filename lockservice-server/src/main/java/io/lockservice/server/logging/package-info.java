/** The format of the server program's log, and a guard against floods. Programs that embed replicas configure {@code java.util.logging} themselves. */
@NullMarked
package io.lockservice.server.logging;

import org.jspecify.annotations.NullMarked;
