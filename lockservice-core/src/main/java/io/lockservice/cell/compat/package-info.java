/**
 * Preserves how the commands of released versions behave. That behaviour is part of the format of the log: never change it, and add no case
 * for a new request.
 */
@NullMarked
package io.lockservice.cell.compat;

import org.jspecify.annotations.NullMarked;
