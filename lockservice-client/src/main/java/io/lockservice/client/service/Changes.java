package io.lockservice.client.service;

import io.lockservice.Listener;
import io.lockservice.Subscription;
import io.lockservice.client.Pending;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the newest state to a listener, one call at a time and off the loop. Nothing queues up behind a slow listener. */
final class Changes<T> implements Subscription, Resource {
    private final Calls calls;
    private final String what;
    private final Listener<T> listener;
    private final Supplier<Future<Void>> stopSource;
    private final Promise<Subscription> firstCall = Promise.promise();
    private volatile boolean isClosed;

    // Confined to the loop.
    private @Nullable T newest;
    private @Nullable T told;
    private boolean isCalling;

    Changes(Calls calls, String what, Listener<T> listener, Supplier<Future<Void>> stopSource) {
        this.calls = calls;
        this.what = what;
        this.listener = listener;
        this.stopSource = stopSource;
    }

    /** Completes after the first call of the listener. Fails, and ends this object, if the source does not start. */
    Pending<Subscription> begin(Future<?> sourceStarted) {
        calls.keepForCaller(this);
        sourceStarted.onFailure(failure -> {
            firstCall.tryFail(failure);
            end();
        });
        return new Pending<>(firstCall.future(), this::end);
    }

    void offer(T state) {
        newest = state;
        if (isCalling || state.equals(told)) {
            return;
        }
        isCalling = true;
        told = state;
        calls.offLoop(() -> {
            if (!isClosed) {
                UserCode.run("the listener of " + what, () -> listener.changed(state));
            }
            calls.loop.execute(this::called);
        });
    }

    boolean isClosed() {
        return isClosed;
    }

    private void called() {
        isCalling = false;
        firstCall.tryComplete(this);
        if (newest != null) {
            offer(newest);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        calls.loop.execute(this::end);
    }

    @Override
    public Future<Void> end() {
        isClosed = true;
        calls.forget(this);
        firstCall.tryFail(Failures.closed());
        return stopSource.get();
    }
}
