package io.lockservice.client.internal;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.SessionExpiredException;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/** The latest sequencers with which a call of this client was refused. The program knows that their locks are lost. Thread-safe. */
public final class RefusedFences {
    private static final int MAX = 4_096;

    private final SequencedMap<String, Long> refusedNanos = new LinkedHashMap<>();
    private final LongSupplier clock;

    /** Notes the time of each refusal by {@code clock}, in nanoseconds. */
    public RefusedFences(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns a future with the result of {@code call}, which completes after a refusal of the operation's sequencer was noted. */
    public <T> Future<T> watch(Operation operation, Future<T> call) {
        String sequencer = operation.headers().get("Lockservice-Sequencer");
        return sequencer == null
                ? call
                : call.andThen(result -> {
                    Throwable failure = result.cause();
                    if (failure instanceof SessionExpiredException
                            || (failure != null && Problems.isCode(failure, ProblemCode.SEQUENCER_INVALID))) {
                        add(sequencer);
                    }
                });
    }

    /** Notes a refusal. */
    public synchronized void add(String sequencer) {
        if (refusedNanos.put(sequencer, clock.getAsLong()) == null && refusedNanos.size() > MAX) {
            refusedNanos.pollFirstEntry();
        }
    }

    /** Whether a call with this sequencer was refused at or after this time. */
    public synchronized boolean wasRefusedSince(String sequencer, long nanos) {
        Long refused = refusedNanos.get(sequencer);
        return refused != null && refused - nanos >= 0;
    }
}
