package io.lockservice.api.history;

import io.lockservice.api.Name;

/**
 * How much history each name at and below {@code name} keeps. The deepest rule wins.
 *
 * @param versions how many earlier versions, from 0 to {@link #MAX_VERSIONS}
 * @param keepMs how long a version stays after it was replaced, in milliseconds; 0 for no limit
 */
public record HistoryRule(Name name, int versions, long keepMs) {
    /** The most earlier versions of one file. */
    public static final int MAX_VERSIONS = 1_000;
}
