/** Tests of the founding of a cell. */
@NullMarked
package io.lockservice.bootstrap;

import org.jspecify.annotations.NullMarked;
