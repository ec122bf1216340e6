package io.lockservice.api.history;

import io.lockservice.api.Name;

/**
 * Says how many earlier versions the cell keeps of each file at and below {@code name}, and for how long. If several history rules cover a
 * file, the one with the deepest name applies.
 *
 * @param versions how many earlier versions, from 0 to {@link #MAX_VERSIONS}
 * @param keepMs how long a version stays after it was replaced, in milliseconds; 0 for no limit
 */
public record HistoryRule(Name name, int versions, long keepMs) {
    /** The largest allowed value of {@link #versions}. */
    public static final int MAX_VERSIONS = 1_000;
}
