/** The state as the records of a checkpoint. */
@NullMarked
package io.lockservice.cell.snapshot;

import org.jspecify.annotations.NullMarked;
