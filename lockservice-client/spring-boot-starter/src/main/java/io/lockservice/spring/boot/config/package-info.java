/** Imports settings from the cell with {@code spring.config.import}, and keeps them up to date. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.config;

import org.jspecify.annotations.NullMarked;
