/**
 * Preserves how the commands of released versions behave. These rules are part of the format of the log: never change them, and add no case
 * for a new request.
 */
@NullMarked
package io.lockservice.cell.compat;

import org.jspecify.annotations.NullMarked;
