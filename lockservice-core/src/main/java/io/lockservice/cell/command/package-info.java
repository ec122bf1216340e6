/** The commands in the log, their encoding, and what applying one returns. */
@NullMarked
package io.lockservice.cell.command;

import org.jspecify.annotations.NullMarked;
