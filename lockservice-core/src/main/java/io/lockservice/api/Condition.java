package io.lockservice.api;

import org.jspecify.annotations.Nullable;

/**
 * What must be true of a node for a write to happen: compare-and-swap.
 *
 * @param match the node must exist with one of these versions; null for no such condition
 * @param mustBeAbsent the node must not exist
 * @param mustExist the node must exist, in any version ({@code If-Match: *})
 */
public record Condition(java.util.@Nullable List<Version> match, boolean mustBeAbsent, boolean mustExist) {
    /** The condition that always holds. */
    public static final Condition NONE = new Condition(null, false, false);

    /**
     * The version of a file, as encoded in its HTTP {@code ETag}: the node's {@linkplain Stat#instance instance number} and its content
     * generation.
     */
    public record Version(long instance, long contentGeneration) {}
}
