/** Runs programs that were made for ZooKeeper, unchanged, on a cell. */
@NullMarked
package io.lockservice.programs;

import org.jspecify.annotations.NullMarked;
