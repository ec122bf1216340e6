/** Keeps the old name of a released JSON class that has moved to {@code client.protocol}, so that programs which import it still work. */
@NullMarked
package io.lockservice.client.json;

import org.jspecify.annotations.NullMarked;
