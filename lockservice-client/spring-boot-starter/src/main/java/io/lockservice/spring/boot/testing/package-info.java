/** Gives the contexts of Spring tests a cell of the test kit. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.testing;

import org.jspecify.annotations.NullMarked;
