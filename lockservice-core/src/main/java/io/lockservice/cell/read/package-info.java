/** Answers reads from the state. */
@NullMarked
package io.lockservice.cell.read;

import org.jspecify.annotations.NullMarked;
