/** A real cell for tests: see {@link io.lockservice.testkit.TestCell} and {@link io.lockservice.testkit.WithTestCell}. */
@NullMarked
package io.lockservice.testkit;

import org.jspecify.annotations.NullMarked;
