package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.Pending;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sequencer with which a write is fenced, so that the cell rejects the write if the lock is no longer held.
 *
 * @param granted the sequencer that the cell has granted, or null for a write without a fence
 * @param holds the holds that have this sequencer. A hold of several locks returns an invalid sequencer once any of its locks has ended
 */
record WriteFence(@Nullable String granted, List<Hold> holds) {
    static final WriteFence NONE = new WriteFence(null, List.of());

    WriteFence and(String sequencer) {
        return new WriteFence(Checked.onlyFence(granted, Objects.requireNonNull(sequencer)), holds);
    }

    WriteFence and(Hold given) {
        Hold hold = given instanceof NestedHold nested ? nested.newest() : given;
        String sequencer = hold instanceof ClientHold own ? own.grantedSequencer() : hold.sequencer();
        return new WriteFence(
                and(sequencer).granted(),
                Stream.concat(holds.stream(), Stream.of(given)).toList());
    }

    /** Sends the write with the current sequencer of its holds. Must be called on the event loop. */
    <T> Pending<T> send(ApiCall<T> write, Function<ApiCall<T>, Pending<T>> sender) {
        for (Hold hold : holds) {
            String now = hold.sequencer();
            if (!now.equals(granted)) {
                return sendAfterLoss(write, now, sender);
            }
        }
        return sender.apply(write.fencedBy(granted));
    }

    /**
     * Sends the write with the invalid sequencer, so that the cell rejects it.
     *
     * <p>The write may be a retry of one that the cell executed before the loss. In that case, the cell reports an idempotency mismatch,
     * because the sequencer differs. Only then is it safe to send the granted sequencer, which makes the cell return the stored outcome.
     */
    private <T> Pending<T> sendAfterLoss(ApiCall<T> write, String invalid, Function<ApiCall<T>, Pending<T>> sender) {
        Pending<T> refused = sender.apply(write.fencedBy(invalid));
        Future<Pending<T>> last = refused.future()
                .transform(outcome -> Future.succeededFuture(
                        outcome.failed() && Problems.isCode(outcome.cause(), ProblemCode.IDEMPOTENCY_MISMATCH)
                                ? sender.apply(write.fencedBy(granted))
                                : refused));
        return new Pending<>(last.compose(Pending::future), () -> {
            refused.cancel();
            last.onSuccess(Pending::cancel);
        });
    }
}
