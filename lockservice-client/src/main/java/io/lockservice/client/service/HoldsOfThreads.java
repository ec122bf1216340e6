package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.log.PlainLog;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Knows which thread has taken which lock, for reentrant calls and for threads that would wait for themselves. Confined to the loop. */
final class HoldsOfThreads {
    private static final System.Logger LOG = PlainLog.of(LockService.class);
    private static final long LONG_WAIT_MS = 10_000;

    private final Locks locks;
    private final Map<Key, ClientHold> taken = new HashMap<>();

    private record Key(Thread thread, String fullName, boolean isPermit) {}

    HoldsOfThreads(Locks locks) {
        this.locks = locks;
    }

    /** A {@code wait} of null has no limit. */
    Pending<Hold> lock(Thread thread, String name, @Nullable Duration wait, List<LockOption> options) {
        LockKind kind = LockKind.of(options, LockKind.Use.BLOCKING);
        Key key = new Key(thread, locks.calls().fullName(name), kind.permits() > 0);
        ClientHold outer = taken.get(key);
        if (kind.isReentrant() && outer != null && outer.covers(kind.options().mode())) {
            outer.throwIf(outer.failure());
            return Pending.of(new NestedHold(outer));
        }
        // A thread may take several permits of a semaphore.
        List<Key> keys = kind.permits() > 1 ? List.of() : List.of(key);
        return warnIfLong(thread, name, take(thread, keys, wait, () -> locks.lock(name, wait, kind)));
    }

    Pending<Hold> lockAll(Thread thread, List<String> names, @Nullable Duration wait, List<LockOption> options) {
        LockKind kind = LockKind.of(options, LockKind.Use.SEVERAL);
        List<Key> keys = names.stream()
                .map(each -> new Key(thread, locks.calls().fullName(each), false))
                .toList();
        return warnIfLong(
                thread, String.join(", ", names), take(thread, keys, wait, () -> locks.lockAll(names, wait, kind)));
    }

    /** Only a warning, because a hold may have moved to another thread. */
    private Pending<Hold> warnIfLong(Thread thread, String name, Pending<Hold> request) {
        Loop.Timer timer = locks.calls().loop.after(LONG_WAIT_MS, () -> {
            List<String> held = taken.keySet().stream()
                    .filter(each -> each.thread().equals(thread))
                    .map(Key::fullName)
                    .sorted()
                    .toList();
            if (!held.isEmpty()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the thread " + thread.getName() + " has waited " + LONG_WAIT_MS / 1000 + " s for " + name
                                + " while it holds " + String.join(", ", held)
                                + ". If another takes them in the opposite order, both wait for ever: use lockAll");
            }
        });
        request.future().onComplete(_ -> timer.cancel());
        return request;
    }

    private Pending<Hold> take(
            Thread thread, List<Key> keys, @Nullable Duration wait, Supplier<Pending<ClientHold>> call) {
        String selfWait = selfWait(keys);
        if (wait == null && selfWait != null) {
            throw new LockServiceException(ProblemCode.DEADLOCK.label(), selfWait);
        }
        Pending<ClientHold> request = call.get();
        Future<Hold> held = request.future()
                .recover(failure -> Future.failedFuture(
                        selfWait != null && failure instanceof Failures.Busy busy
                                ? new Failures.Busy(busy.name, busy.refusal, selfWait)
                                : failure))
                .map(hold -> {
                    keys.forEach(key -> taken.put(key, hold));
                    hold.takenBy(thread);
                    // A nested call must learn of a loss. With a new grant it would go on in a block that is no longer
                    // safe.
                    hold.over().onComplete(_ -> keys.forEach(key -> taken.remove(key, hold)));
                    return hold;
                });
        return new Pending<>(held, request::cancel);
    }

    /** Why the thread would wait for itself, or null. On the loop, a hold that an interrupt has discarded is closed by now. */
    private @Nullable String selfWait(List<Key> keys) {
        for (Key key : keys) {
            ClientHold earlier = taken.get(key);
            if (earlier != null && earlier.failure() == null && earlier.isOpenIn(key.thread())) {
                return "this thread holds " + key.fullName()
                        + " already, and would wait for itself. Release it first. A single lock can be"
                        + " LockOption.reentrant(), in the same mode. Coroutines and other tasks that share threads need async()";
            }
        }
        return null;
    }
}
