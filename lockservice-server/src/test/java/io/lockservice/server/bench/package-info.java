/** Benchmarks that compare different ways to send requests to a cell. */
@NullMarked
package io.lockservice.server.bench;

import org.jspecify.annotations.NullMarked;
