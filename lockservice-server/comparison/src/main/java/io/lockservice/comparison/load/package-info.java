/** Generates the load of the comparison, and measures what the load costs. Nothing here knows a particular system or workload. */
@NullMarked
package io.lockservice.comparison.load;

import org.jspecify.annotations.NullMarked;
