/**
 * The common interface of the compared systems: servers that the comparison starts, and clients that call them. Each system has a package
 * of its own.
 */
@NullMarked
package io.lockservice.comparison.system;

import org.jspecify.annotations.NullMarked;
