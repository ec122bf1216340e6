/** Sets of IP addresses, as the configuration names them. */
@NullMarked
package io.lockservice.server.networks;

import org.jspecify.annotations.NullMarked;
