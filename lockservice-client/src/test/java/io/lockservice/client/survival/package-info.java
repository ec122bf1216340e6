/** Tests that a client survives leader changes, unreachable replicas and stopped processes. */
@NullMarked
package io.lockservice.client.survival;

import org.jspecify.annotations.NullMarked;
