/** Converts the replicated state to the records of a checkpoint, and back. */
@NullMarked
package io.lockservice.cell.snapshot;

import org.jspecify.annotations.NullMarked;
