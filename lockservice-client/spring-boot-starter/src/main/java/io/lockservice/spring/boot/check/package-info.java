/** Checks an application's {@code lockservice} properties at startup, and reports those that would have no effect. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.check;

import org.jspecify.annotations.NullMarked;
