/**
 * Computes which replicas a cell can lose and still work. The leader and {@code lockctl} share this computation. It is internal, not an API
 * for applications.
 */
@NullMarked
package io.lockservice.tolerance;

import org.jspecify.annotations.NullMarked;
