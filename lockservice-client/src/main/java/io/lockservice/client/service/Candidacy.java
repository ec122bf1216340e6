package io.lockservice.client.service;

import io.lockservice.LeaderWork;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.Pending;
import io.lockservice.client.election.Campaign;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a program's {@link LeaderWork} in each term of a {@link Campaign}. Confined to the loop. */
final class Candidacy implements Resource, Campaign.Work {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    private final Calls calls;
    private final String name;
    private final LeaderWork<?> work;
    private final LockKind kind;
    private final Campaign campaign;
    private final Promise<Void> done = Promise.promise();
    private @Nullable ClientHold leading;
    private @Nullable Throwable thrownByWork;

    Candidacy(Locks locks, String name, LeaderWork<?> work, LockKind kind) {
        this.calls = locks.calls();
        this.name = name;
        this.work = work;
        this.kind = kind;
        this.campaign = new Campaign(
                locks.sessions(),
                kind.wanted(Checked.nodeName("an election", calls.fullName(name))),
                kind.endsAt(),
                this,
                LOG);
    }

    Pending<Void> begin() {
        if (kind.endsAt() == Campaign.EndsAt.NO_ERROR) {
            // Nobody awaits its result, so it belongs to shards or to a framework, which end it in their own way.
            calls.keep(this);
        } else {
            calls.lifecycle.checkTakesCandidates();
            calls.lifecycle.keep(this, ClientPhase.Use.ELECTION, null);
        }
        campaign.begin().onComplete((_, failure) -> {
            calls.lifecycle.forget(this);
            done.complete(
                    null, failure != null && failure.equals(thrownByWork) ? new Failures.OfWork(failure) : failure);
        });
        return new Pending<>(done.future(), this::end);
    }

    /** Completes when the work has ended, and its lock is released. */
    @Override
    public Future<Void> end() {
        // The request is withdrawn in the background. The end of the session removes it too.
        campaign.end();
        return leading == null
                ? Future.succeededFuture()
                : leading.resign(done.future().otherwiseEmpty());
    }

    @Override
    public boolean isTemporary(Throwable error) {
        return error instanceof UnavailableException
                || error instanceof UnknownOutcomeException
                || error instanceof LockLostException;
    }

    @Override
    public Future<Boolean> lead(Campaign.Term term) {
        LeaderThread thread = new LeaderThread(term, calls.loop);
        ClientHold hold = ClientHold.watch(calls, name, List.of(term.lock()), kind, thread);
        leading = hold;
        calls.offLoop(() -> thread.run(hold, work));
        // The work can learn of a loss before the client does, and end for that reason.
        return thread.ended().transform(result -> hold.verify().transform(_ -> handOver(term, hold, result.cause())));
    }

    private Future<Boolean> handOver(Campaign.Term term, ClientHold hold, @Nullable Throwable thrown) {
        boolean wasTold = hold.wasStoppedOrLost();
        term.ends(thrown == null ? "its callback has returned" : "its callback has failed");
        UserCode.run("the log", () -> warn(hold, wasTold, thrown));
        thrownByWork = thrown;
        return term.lock().session().withinLease(hold.end()).transform(_ -> {
            leading = null;
            return wasTold || thrown == null ? Future.succeededFuture(wasTold) : Future.failedFuture(thrown);
        });
    }

    /** Reports the ends of which neither the campaign nor its caller tells. */
    private void warn(ClientHold hold, boolean wasTold, @Nullable Throwable thrown) {
        if (wasTold && thrown instanceof InterruptedException) {
            String why = hold.phase().ownsLock()
                    ? " after a request to stop. Pause with hold.waitLost, take shorter steps, or raise the stopTimeout"
                    : ", because the lock was lost";
            LOG.log(Level.WARNING, "an interrupt has cut the work for " + name + " short" + why);
        } else if (wasTold && thrown != null) {
            LOG.log(Level.WARNING, "the former leader of " + name + " has failed", thrown);
        } else if (!wasTold && thrown == null && kind.endsAt() != Campaign.EndsAt.ANY_ERROR) {
            String advice = "To remain the leader, call hold.waitLost() at the end of the callback";
            LOG.log(
                    Level.WARNING,
                    "the work for " + name + " has returned, so this client is no longer a candidate. " + advice);
        }
    }
}
