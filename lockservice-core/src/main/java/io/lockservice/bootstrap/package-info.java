/**
 * Bootstraps a new cell, and lets a replica that knows no cell find the one it belongs to.
 *
 * <p>Bootstrap ends once the cell has a configuration. Later membership changes are handled in {@code paxos} and {@code replica}.
 */
@NullMarked
package io.lockservice.bootstrap;

import org.jspecify.annotations.NullMarked;
