package io.lockservice.client.service;

import io.lockservice.LeaderWork;
import io.lockservice.LockLostException;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.api.LockMode;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Waits for a lock, runs the leader's work under it, and begins again after a loss. Confined to the loop, except for {@link #run}. */
final class Candidacy implements Resource {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    private final Locks locks;
    private final Calls calls;
    private final String name;
    private final LeaderWork<?> work;
    private final List<LockOption> given;
    private final Promise<Void> done = Promise.promise();
    private @Nullable LockWait waiting;
    private @Nullable ClientHold leading;
    private boolean isEnding;

    Candidacy(Locks locks, String name, LeaderWork<?> work, List<LockOption> given) {
        this.locks = locks;
        this.calls = locks.calls();
        this.name = name;
        this.work = work;
        this.given = given;
    }

    Pending<Void> begin() {
        Checked.nodeName("an election", name);
        if (Locks.options(given).mode() == LockMode.SHARED) {
            throw new IllegalArgumentException("an election has one leader, so its lock cannot be shared");
        }
        calls.keep(this);
        done.future().onComplete(ignored -> calls.forget(this));
        campaign();
        return new Pending<>(done.future(), this::end);
    }

    /** Completes when the work has ended, and its lock is released. */
    @Override
    public Future<Void> end() {
        isEnding = true;
        if (leading != null) {
            leading.lose("the candidacy has ended");
            // A shutdown hook that closes the client must not wait for the work that has started the hook.
            return leading.isLeaderExiting() ? leading.end() : done.future().otherwiseEmpty();
        }
        return waiting == null ? Future.succeededFuture() : waiting.end();
    }

    private void campaign() {
        LockOptions options = Locks.options(given);
        LockWait next = new LockWait(locks, name, options, true);
        waiting = next;
        next.begin().future().onComplete(this::lead, failure -> done.complete(null, isEnding ? null : failure));
    }

    private void lead(ClientHold hold) {
        leading = hold;
        calls.offLoop(() -> {
            Throwable thrown = run(hold);
            calls.loop.execute(() -> {
                // The work can learn of a forced release before the client does.
                Future<?> checked = thrown instanceof LockLostException ? hold.check() : Future.succeededFuture();
                checked.onComplete(ignored -> stopped(hold, thrown));
            });
        });
    }

    /** Returns what the work has thrown. */
    private @Nullable Throwable run(ClientHold hold) {
        AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
        hold.interruptAtLoss(Thread.currentThread());
        UserCode.run("the leader's work for " + name, () -> {
            try {
                if (hold.isHeld()) {
                    work.lead(hold);
                }
            } catch (Throwable failure) {
                thrown.set(failure);
            }
        });
        hold.interruptAtLoss(null);
        return thrown.get();
    }

    private void stopped(ClientHold hold, @Nullable Throwable thrown) {
        boolean wasLost = hold.isLost();
        if (wasLost && thrown != null && !(thrown instanceof InterruptedException)) {
            LOG.log(System.Logger.Level.WARNING, "the former leader of " + name + " has failed", thrown);
        }
        hold.end().onComplete(released -> {
            leading = null;
            if (wasLost && !isEnding) {
                campaign();
            } else {
                done.complete(null, (wasLost || thrown == null) ? null : new Failures.OfWork(thrown));
            }
        });
    }
}
