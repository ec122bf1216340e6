/**
 * Holds the whole replicated state, with the basic operations that change it. It also tracks what the current command has changed, and the
 * work that commands have left for later ones.
 */
@NullMarked
package io.lockservice.cell.state;

import org.jspecify.annotations.NullMarked;
