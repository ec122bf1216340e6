package io.lockservice.client.time;

import io.lockservice.CellException;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work that any thread can start with {@link Loop#start}, that runs on the loop, and whose result goes back to its
 * caller through one future.
 *
 * @param <T> the type of the result
 */
public abstract class OpenCall<T> {
    private static final String HANDLER = "a handler of a future";

    /** The loop on which the call runs. */
    protected final Loop loop;

    private final Promise<T> promise = Promise.promise();
    private @Nullable OpenCalls tracker;

    /** Whether the application has made the call. Otherwise one of the client's own tasks has made it. */
    private boolean isFromApplication;

    /** The context on which the application receives the result, or null if it receives the result on the loop. */
    private @Nullable Context caller;

    /** The failure that replaces a {@link RejectedExecutionException}, if the loop was closed before the call. */
    private @Nullable CellException loopClosed;

    private boolean hasEnded;

    protected OpenCall(Loop loop) {
        this.loop = loop;
    }

    /** Returns a call whose result is that of the future which {@code work} returns. */
    static <T> OpenCall<T> of(Loop loop, Supplier<Future<T>> work) {
        return new OpenCall<>(loop) {
            @Override
            protected void begin() {
                work.get().onComplete((value, failure) -> loop.execute(() -> end(value, failure)));
            }
        };
    }

    /** Returns the result. */
    public final Future<T> future() {
        return promise.future();
    }

    /** Starts the work on the loop. The work must lead to {@link #end}. If this method throws, the call fails. */
    protected abstract void begin();

    /** Makes the call deliver its result to the application, on {@code context} unless that is null. */
    final void deliverToApplication(@Nullable Context context) {
        isFromApplication = true;
        caller = context;
    }

    /** Passes the call to the loop. {@code calls} tracks it until it ends. */
    final Future<T> submit(@Nullable OpenCalls calls) {
        tracker = calls;
        try {
            loop.submit(this::run);
        } catch (RejectedExecutionException e) {
            // The loop is closed, so run the work on this thread. Work that completes at once, such as closing an ended
            // session, still succeeds. Any other work fails.
            CellException closed = Loop.closed(e);
            loopClosed = closed;
            caller = null;
            loop.execute(this::run);
            promise.tryFail(closed);
        }
        return future();
    }

    private void run() {
        try {
            begin();
        } catch (LinkageError failure) {
            end(null, Objects.<Throwable>requireNonNullElse(Libraries.explanationOf(failure), failure));
        } catch (Throwable failure) {
            end(null, failure);
        }
        if (tracker != null && !hasEnded) {
            tracker.add(this);
        }
    }

    /** Delivers the result, unless the call has already ended. This method must be called on the loop. */
    protected final void end(@Nullable T value, @Nullable Throwable failure) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (tracker != null) {
            tracker.ended(this);
        }
        if (caller != null) {
            loop.handOver(caller, () -> complete(value, failure));
        } else if (isFromApplication) {
            UserCode.run(HANDLER, () -> complete(value, failure));
        } else {
            try {
                complete(value, failure);
            } catch (RuntimeException | Error thrown) {
                UserCode.log(HANDLER, thrown);
            }
        }
    }

    private void complete(@Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            promise.tryComplete(value);
        } else {
            promise.tryFail(loopClosed != null && failure instanceof RejectedExecutionException ? loopClosed : failure);
        }
    }
}
