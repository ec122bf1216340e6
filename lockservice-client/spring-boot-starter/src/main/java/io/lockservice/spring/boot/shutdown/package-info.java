/** Keeps the client and its locks until the application's tasks have ended. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.shutdown;

import org.jspecify.annotations.NullMarked;
