/** Finds properties that would not do what they say. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.check;

import org.jspecify.annotations.NullMarked;
