/** Connects the {@link io.lockservice.LockService} interface to the client that implements it. Applications should not use this package. */
@NullMarked
package io.lockservice.spi;

import org.jspecify.annotations.NullMarked;
