/** JMH benchmarks of the code that runs for every request. See lockservice-server/comparison/README.md. */
@NullMarked
package io.lockservice.benchmarks;

import org.jspecify.annotations.NullMarked;
