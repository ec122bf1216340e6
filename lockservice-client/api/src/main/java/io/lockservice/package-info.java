/** Locks, elections, files and services for any Java program. Begin with {@link io.lockservice.LockService}. */
@NullMarked
package io.lockservice;

import org.jspecify.annotations.NullMarked;
