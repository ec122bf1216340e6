/** Measures the registry beside Consul. Both are used by plain HTTP and DNS, with the same code. */
@NullMarked
package io.lockservice.comparison.registry;

import org.jspecify.annotations.NullMarked;
