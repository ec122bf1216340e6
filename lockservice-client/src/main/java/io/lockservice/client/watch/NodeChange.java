package io.lockservice.client.watch;

import io.lockservice.client.node.Contents;
import org.jspecify.annotations.Nullable;

/**
 * How a node in a {@link TreeCache} has changed.
 *
 * @param name the node's full name. It begins with {@code /ls/local} if the cache's root does
 * @param before null if the node is new
 * @param after null if the node is gone
 */
public record NodeChange(
        String name, @Nullable Contents before, @Nullable Contents after) {}
