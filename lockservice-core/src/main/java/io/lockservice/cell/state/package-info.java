/** The whole state with its basic changes, what one command has changed so far, and the work that commands have left for later ones. */
@NullMarked
package io.lockservice.cell.state;

import org.jspecify.annotations.NullMarked;
