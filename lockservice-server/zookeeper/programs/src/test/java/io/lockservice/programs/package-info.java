/** Runs programs that were made for ZooKeeper, unchanged, on a cell whose replicas fail. */
@NullMarked
package io.lockservice.programs;

import org.jspecify.annotations.NullMarked;
