/** Connects the interface {@link io.lockservice.LockService} to the client that implements it. Not for programs. */
@NullMarked
package io.lockservice.spi;

import org.jspecify.annotations.NullMarked;
