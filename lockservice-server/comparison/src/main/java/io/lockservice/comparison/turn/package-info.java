/** Lets the processes of the comparison take turns, so that only one of them works at a time. */
@NullMarked
package io.lockservice.comparison.turn;

import org.jspecify.annotations.NullMarked;
