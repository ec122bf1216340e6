/** Measures the clients for Go, Python and Node beside those of etcd. */
@NullMarked
package io.lockservice.comparison.language;

import org.jspecify.annotations.NullMarked;
