/**
 * The HTTP API of the cell as the client writes and reads it: paths, the JSON of nodes, and limits of names and texts.
 *
 * <p>Other packages do not build paths or JSON themselves, but use {@code client.calls}. This package is internal, and may change in any
 * release.
 */
@NullMarked
package io.lockservice.client.protocol;

import org.jspecify.annotations.NullMarked;
