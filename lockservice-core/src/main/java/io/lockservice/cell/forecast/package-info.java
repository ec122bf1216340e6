/** What a call would cost or meet in the current state. Only the leader asks, and no command depends on the answers, so any version may correct them. */
@NullMarked
package io.lockservice.cell.forecast;

import org.jspecify.annotations.NullMarked;
