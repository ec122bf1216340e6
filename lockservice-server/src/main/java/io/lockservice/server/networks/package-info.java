/** Parses and matches the ranges of IP addresses in the configuration. */
@NullMarked
package io.lockservice.server.networks;

import org.jspecify.annotations.NullMarked;
