/** Runs each example as its page says, with real processes. */
@NullMarked
package io.lockservice.example.tests;

import org.jspecify.annotations.NullMarked;
