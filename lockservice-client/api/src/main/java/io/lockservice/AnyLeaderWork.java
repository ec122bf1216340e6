package io.lockservice;

/** A {@link LeaderWork} without the type of its exception, which Kotlin cannot infer for a lambda. Java programs do not need it. */
@FunctionalInterface
public interface AnyLeaderWork {
    /** See {@link LeaderWork#lead}. */
    void lead(Hold hold) throws Exception;
}
