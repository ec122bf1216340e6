package io.lockservice;

/**
 * A {@link LeaderWork} without a type parameter for its exception, because Kotlin cannot infer that type for a lambda. Java code does not
 * need this interface.
 */
@FunctionalInterface
public interface AnyLeaderWork {
    /** See {@link LeaderWork#lead}. */
    void lead(Hold hold) throws Exception;
}
