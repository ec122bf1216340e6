/** Compares locks by plain HTTP: those of a cell, of etcd's JSON gateway and of Consul. */
@NullMarked
package io.lockservice.comparison.http;

import org.jspecify.annotations.NullMarked;
