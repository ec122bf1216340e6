/**
 * The data directory of a replica: its lock, its identity, the small files next to the journal, and its free disk space.
 * {@code docs/changing/formats.md} describes the layout of every file.
 *
 * <p>The journal, the checkpoints and the access to files have packages of their own.
 */
@NullMarked
package io.lockservice.server.storage;

import org.jspecify.annotations.NullMarked;
