/** Proposes large work in chunks, and holds back the calls that depend on it. */
@NullMarked
package io.lockservice.leader.chunk;

import org.jspecify.annotations.NullMarked;
