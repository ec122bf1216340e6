/** Starts a test cell for the application context of a Spring test. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.testing;

import org.jspecify.annotations.NullMarked;
