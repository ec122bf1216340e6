/**
 * The client's access to files and directories: handles, reads and writes, and a cache that is never stale.
 *
 * <p>Code that uses files for coordination belongs in {@code client.coordination}.
 */
@NullMarked
package io.lockservice.client.node;

import org.jspecify.annotations.NullMarked;
