/** What was measured, as it is kept in a file. Medians and ratios belong in {@code report}. */
@NullMarked
package io.lockservice.comparison.result;

import org.jspecify.annotations.NullMarked;
