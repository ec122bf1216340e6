package io.lockservice.client.service;

import io.lockservice.LeaderWork;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.election.Campaign;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs the application's {@link LeaderWork} in each term of a {@link Campaign}. This class must be used only on the client's event loop. */
final class Candidacy implements Resource, Campaign.Work {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    private final Calls calls;
    private final String name;
    private final LeaderWork<?> work;
    private final HoldSettings settings;
    private final Campaign campaign;
    private final Promise<Void> done = Promise.promise();
    private @Nullable ClientHold currentHold;
    private @Nullable Throwable thrownByWork;
    private boolean isLeftToExpire;

    /** The thread of the current or the most recent term. Any thread may read this field. */
    private volatile @Nullable LeaderThread latestThread;

    Candidacy(Locks locks, String name, LeaderWork<?> work, HoldSettings settings) {
        this.calls = locks.calls();
        this.name = name;
        this.work = work;
        this.settings = settings;
        this.campaign = new Campaign(
                locks.sessions(),
                settings.target(Checked.nodeName("an election", calls.fullName(name))),
                settings.advertisement(),
                settings.endsAt(),
                this,
                LOG);
    }

    /** Joins the election. The result completes when the candidacy and its last term have ended. */
    Pending<Void> begin() {
        // The starter ends the candidacy of a bean itself.
        return begin(settings.bean() == null ? ClientPhase.Use.ELECTION : ClientPhase.Use.RESOURCE);
    }

    /** Joins the election until the service enters a state that does not allow {@code use}. */
    Pending<Void> begin(ClientPhase.Use use) {
        if (use == ClientPhase.Use.ELECTION) {
            calls.lifecycle.requireElectionsAllowed();
        }
        calls.lifecycle.keep(this, use, null);
        campaign.begin().onComplete((_, failure) -> {
            calls.lifecycle.forget(this);
            done.complete(
                    null, failure != null && failure.equals(thrownByWork) ? new Failures.OfWork(failure) : failure);
        });
        return new Pending<>(done.future(), this::end);
    }

    /** Leaves the election. The future completes when the callback has returned and the lock is released. */
    @Override
    public Future<Void> end() {
        // The lock request is withdrawn in the background. Closing the session also removes it from the queue.
        campaign.end();
        return currentHold == null
                ? Future.succeededFuture()
                : currentHold.resign(done.future().otherwiseEmpty());
    }

    /** Keeps the lock of the current term until its lease expires, even after the callback has returned and the client has closed. */
    void leaveToExpire() {
        if (currentHold != null) {
            isLeftToExpire = true;
            latestThread().term.lock().session().leaveToExpire();
        }
    }

    LeaderThread latestThread() {
        return Objects.requireNonNull(latestThread, "the candidate has never been the leader");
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
        ClientHold hold = ClientHold.create(calls, name, List.of(term.lock()), settings, thread);
        currentHold = hold;
        latestThread = thread;
        calls.offLoop(() -> thread.run(hold, work));
        // The callback may have returned because it learned of a loss before the client did, so ask the cell.
        return thread.ended().transform(result -> hold.verify().transform(_ -> handOver(term, hold, result.cause())));
    }

    private Future<Boolean> handOver(Campaign.Term term, ClientHold hold, @Nullable Throwable thrown) {
        boolean wasStopped = hold.wasStoppedOrLost();
        term.ends(thrown == null ? "its callback has returned" : "its callback has failed");
        UserCode.run("the log", () -> logOutcome(hold, wasStopped, thrown));
        thrownByWork = thrown;
        Future<?> released = isLeftToExpire
                ? Future.succeededFuture()
                : term.lock().session().withinLease(hold.end());
        return released.transform(_ -> {
            currentHold = null;
            return wasStopped || thrown == null ? Future.succeededFuture(wasStopped) : Future.failedFuture(thrown);
        });
    }

    /** Logs the outcomes of a callback that neither the campaign nor the caller of {@code elect} would report. */
    private void logOutcome(ClientHold hold, boolean wasStopped, @Nullable Throwable thrown) {
        if (wasStopped && thrown instanceof InterruptedException) {
            String why = hold.phase().ownsLock()
                    ? " after a request to stop. Pause with hold.waitLost, take shorter steps, or raise the stopTimeout"
                    : ", because the lock was lost";
            LOG.log(Level.WARNING, "an interrupt has cut the work for " + name + " short" + why);
        } else if (wasStopped && thrown != null) {
            LOG.log(Level.WARNING, "the former leader of " + name + " has failed", thrown);
        } else if (!wasStopped && thrown == null && settings.endsAt() != Campaign.EndsAt.ANY_ERROR) {
            String advice = "To remain the leader, call hold.waitLost() at the end of the callback";
            LOG.log(
                    Level.WARNING,
                    "the work for " + name + " has returned, so this client is no longer a candidate. " + advice);
        }
    }
}
