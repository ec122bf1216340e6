/** Starts etcd for the comparison, and calls it with jetcd. The measuring is done elsewhere. */
@NullMarked
package io.lockservice.comparison.etcd;

import org.jspecify.annotations.NullMarked;
