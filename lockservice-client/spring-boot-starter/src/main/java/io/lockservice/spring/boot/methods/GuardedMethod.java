package io.lockservice.spring.boot.methods;

import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.spi.Current;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** A method that runs only under a lock. */
interface GuardedMethod {
    /** Acquires the lock, and proceeds with the call. */
    @Nullable
    Object invoke(LockService service, MethodInvocation call) throws Throwable;

    /** Proceeds with a call, during which {@code hold} is the {@linkplain Hold#current current} hold. */
    static @Nullable Object proceed(MethodInvocation call, Hold hold) throws Throwable {
        List<Hold> holds = new ArrayList<>(Current.HOLDS.orElse(List.of()));
        holds.add(hold);
        return ScopedValue.where(Current.HOLDS, holds).<@Nullable Object, Throwable>call(call::proceed);
    }

    /** Restores the thread's interrupt, and returns an exception that a method need not declare. */
    static CancellationException cancelled(String what, InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        CancellationException cancelled = new CancellationException(what + " was interrupted");
        cancelled.initCause(interrupt);
        return cancelled;
    }
}
