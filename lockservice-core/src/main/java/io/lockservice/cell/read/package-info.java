/** Answers read requests from the replicated state. */
@NullMarked
package io.lockservice.cell.read;

import org.jspecify.annotations.NullMarked;
