/**
 * Follows files without a session: {@link io.lockservice.client.watch.Watch} reports events, and
 * {@link io.lockservice.client.watch.TreeCache} keeps a local copy of a file or a tree.
 */
@NullMarked
package io.lockservice.client.watch;

import org.jspecify.annotations.NullMarked;
