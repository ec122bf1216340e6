/**
 * The numeric settings of a replica, with their defaults and bounds. The limits that follow from the size of the heap are here too.
 *
 * <p>Every part of a replica reads its settings here. Values that are not numbers, such as addresses and paths, are in the configuration of
 * the server.
 */
@NullMarked
package io.lockservice.settings;

import org.jspecify.annotations.NullMarked;
