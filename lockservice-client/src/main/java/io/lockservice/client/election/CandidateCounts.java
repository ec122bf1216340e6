package io.lockservice.client.election;

import io.lockservice.client.LockServiceClient;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the {@link Campaign}s of one client do, for its metrics. Thread-safe.
 *
 * @param standing the candidacies that have not ended, with those that lead
 * @param refusals the refusals of the cell that a candidacy has outlasted
 * @hidden
 */
public record CandidateCounts(AtomicLong standing, AtomicLong leading, AtomicLong refusals) {
    /** The counts of {@code client}; always the same object. */
    public static CandidateCounts of(LockServiceClient client) {
        return client.recipe(
                CandidateCounts.class, _ -> new CandidateCounts(new AtomicLong(), new AtomicLong(), new AtomicLong()));
    }
}
