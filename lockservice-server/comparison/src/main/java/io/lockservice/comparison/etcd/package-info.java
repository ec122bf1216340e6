/** Starts etcd and uses it with jetcd. Nothing here measures. */
@NullMarked
package io.lockservice.comparison.etcd;

import org.jspecify.annotations.NullMarked;
