/** Runs the methods that have {@link io.lockservice.Locked} or {@link io.lockservice.Once}. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.methods;

import org.jspecify.annotations.NullMarked;
