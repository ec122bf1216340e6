/** A released class that has moved to {@code client.protocol}. It stays here for the programs that import it. */
@NullMarked
package io.lockservice.client.json;

import org.jspecify.annotations.NullMarked;
