package io.lockservice.client.cli.lock;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.internal.election.Advertisement;
import io.lockservice.client.internal.election.Campaign;
import io.lockservice.client.internal.lock.LockTarget;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The work of {@code lockctl elect}: runs the command in each term that the {@link Campaign} wins. */
final class Leader implements Campaign.Work {
    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long MAX_PAUSE_MS = 30_000;
    private static final long LONG_RUN_MS = 10_000;
    private static final long CHECK_MS = 2_000;
    private static final long POLL_INTERVAL_MS = 20;

    private final Shell shell;
    private final Loop loop;
    private final Hold hold;
    private final boolean restartsInPlace;
    private final Backoff restartPauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());

    /** Passes a term from the loop to the thread of {@link #serve}. */
    private volatile Promise<Turn> won = Promise.promise();

    Leader(Shell shell, Loop loop, Hold hold, boolean restartsInPlace) {
        this.shell = shell;
        this.loop = loop;
        this.hold = hold;
        this.restartsInPlace = restartsInPlace;
    }

    /** Takes part in the election. Ends only with an exception. */
    void serve(LockTarget lock, @Nullable Advertisement advertisement) throws InterruptedException {
        loop.execute(() -> begin(lock, advertisement));
        while (true) {
            Turn turn = shell.await(won.future());
            CommandFailure failure = runTerm(turn.term());
            won = Promise.promise();
            loop.execute(() -> turn.term()
                    .lock()
                    .releaseUntilConfirmed()
                    .onComplete(_ -> turn.end().complete(true, failure)));
        }
    }

    @Override
    public Future<Boolean> lead(Campaign.Term term) {
        Promise<Boolean> end = Promise.promise();
        won.complete(new Turn(term, end));
        return end.future();
    }

    private void begin(LockTarget lock, @Nullable Advertisement advertisement) {
        LockTarget noted =
                NotedRequests.of(lock, hold.notes(), "a candidate", "; a candidate waits until it is stopped");
        Campaign campaign =
                new Campaign(hold.sessions(), noted, advertisement, Campaign.EndsAt.REJECTION, this, hold.notes());
        hold.beforeRelease(() -> {
            won.future().onSuccess(turn -> turn.term().ends("lockctl stops"));
            campaign.end();
        });
        campaign.begin().onFailure(refusal -> won.tryFail(refusal));
    }

    /** Returns when all processes have ended: with the failure of the command, or null after a loss. */
    private @Nullable CommandFailure runTerm(Campaign.Term term) throws InterruptedException {
        hold.use(term.lock());
        try {
            runWhileLeading(term.lock());
        } catch (CommandFailure failure) {
            if (restartsInPlace) {
                throw failure;
            }
            hold.stopProgram();
            // The command may have failed because it has learned of a loss first.
            Await.quietly("checking the lock", term.lock().check(), CHECK_MS);
            if (term.lock().isHeld()) {
                term.ends("its command has failed");
                return failure;
            }
        } finally {
            hold.stopProgram();
        }
        term.lost(hold.whyLost());
        return null;
    }

    private void runWhileLeading(HeldLock lock) throws InterruptedException {
        int shortRuns = 0;
        while (hold.isUsable()) {
            long startNanos = loop.nanoTime();
            int status = hold.run(false);
            if (!hold.isUsable()) {
                return;
            }
            String ended = "the command exited with status " + status;
            if (status != 0 && !restartsInPlace) {
                throw CommandFailure.refused("command-failed", ended);
            }
            if (!stillLeads(lock)) {
                return;
            }
            long ranMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
            shortRuns = ranMs < LONG_RUN_MS ? shortRuns + 1 : 1;
            long pauseMs = restartPauses.delayMs(shortRuns);
            hold.notes().add(ended + "; still leading, restarting it in " + Durations.text(pauseMs));
            hold.pause(pauseMs);
        }
    }

    /** The command may have ended because it has learned of a loss first. What it has left behind stays guarded during the question. */
    private boolean stillLeads(HeldLock lock) throws InterruptedException {
        Future<Boolean> isValid = lock.check();
        for (long waitedMs = 0;
                waitedMs < CHECK_MS && !isValid.isComplete() && hold.isUsable();
                waitedMs += POLL_INTERVAL_MS) {
            hold.pause(POLL_INTERVAL_MS);
        }
        return hold.isUsable() && !Boolean.FALSE.equals(isValid.result());
    }

    private record Turn(Campaign.Term term, Promise<Boolean> end) {}
}
