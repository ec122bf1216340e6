/**
 * Predicts what a call would cost in the current replicated state, and which pending work it would conflict with. Only the leader asks, and
 * no command depends on the predictions, so any version may correct them.
 */
@NullMarked
package io.lockservice.cell.forecast;

import org.jspecify.annotations.NullMarked;
