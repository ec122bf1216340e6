/**
 * The numbers that an operator can set, and their values in one replica. Also the limits that follow from the size of its heap.
 *
 * <p>Every part of a replica reads its settings here. Values that are not numbers, such as addresses and paths, are in
 * the configuration of the server.
 */
@NullMarked
package io.lockservice.settings;

import org.jspecify.annotations.NullMarked;
