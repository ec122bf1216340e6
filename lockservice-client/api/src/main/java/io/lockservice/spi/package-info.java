/** How {@link io.lockservice.LockService} finds its implementation. Not for programs. */
@NullMarked
package io.lockservice.spi;

import org.jspecify.annotations.NullMarked;
