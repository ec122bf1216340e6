/** The raw results of the comparison, as they are stored in a file. Medians and ratios belong in {@code report}. */
@NullMarked
package io.lockservice.comparison.result;

import org.jspecify.annotations.NullMarked;
