/** Clients that generate load, and what that costs. Nothing here knows a particular system or workload. */
@NullMarked
package io.lockservice.comparison.load;

import org.jspecify.annotations.NullMarked;
