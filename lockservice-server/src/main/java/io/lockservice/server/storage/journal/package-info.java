/**
 * The journal: preallocated segments of batches. Each batch is written with one sync, and is either complete or
 * missing after a crash. {@code docs/changing/formats.md} describes the format.
 *
 * <p>This package reads and writes log records, and treats the commands in them as opaque bytes.
 */
@NullMarked
package io.lockservice.server.storage.journal;

import org.jspecify.annotations.NullMarked;
