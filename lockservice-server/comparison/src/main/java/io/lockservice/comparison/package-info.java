/** Compares the performance of lockservice, etcd and ZooKeeper. See lockservice-server/comparison/README.md. */
@NullMarked
package io.lockservice.comparison;

import org.jspecify.annotations.NullMarked;
