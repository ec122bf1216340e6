/** Reaches replicas by their IP addresses while their host names do not work. */
@NullMarked
package io.lockservice.client.internal.dns;

import org.jspecify.annotations.NullMarked;
