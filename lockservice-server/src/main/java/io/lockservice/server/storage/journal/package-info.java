/**
 * The journal: preallocated segments of batches. Each batch is written with one sync, and is either complete or
 * missing after a crash. {@code docs/changing/formats.md} describes the format.
 *
 * <p>It reads and writes the records of the log, but not the commands in them.
 */
@NullMarked
package io.lockservice.server.storage.journal;

import org.jspecify.annotations.NullMarked;
