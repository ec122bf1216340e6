/** Keeps the caches of clients consistent (Burrows, section 2.7). */
@NullMarked
package io.lockservice.leader.cache;

import org.jspecify.annotations.NullMarked;
