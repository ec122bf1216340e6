/**
 * The HTTP API of the cell as the client writes and reads it: paths, the JSON of nodes, and limits of names and texts.
 *
 * <p>Other packages reach paths and fields through {@code client.calls}. Not for programs: this package may change in every version.
 */
@NullMarked
package io.lockservice.client.protocol;

import org.jspecify.annotations.NullMarked;
