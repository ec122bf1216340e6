/** The workloads that the comparison measures. A workload is the same for all systems, and knows none of them. */
@NullMarked
package io.lockservice.comparison.workload;

import org.jspecify.annotations.NullMarked;
