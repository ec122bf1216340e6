/** Compares the performance of the service registry with that of Consul. Both are used by plain HTTP and DNS, with the same code. */
@NullMarked
package io.lockservice.comparison.registry;

import org.jspecify.annotations.NullMarked;
