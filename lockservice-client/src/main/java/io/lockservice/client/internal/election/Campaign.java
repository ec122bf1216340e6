package io.lockservice.client.internal.election;

import io.lockservice.client.Pending;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.lock.LockTarget;
import io.lockservice.client.internal.lock.LockWait;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.WaitResult;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The election loop of {@code LockService} and {@code lockctl}. It waits for the lock, runs one term of leadership, and rejoins the queue.
 * This class decides which errors end a candidacy, and how long a candidate backs off. It must be used only on the client's event loop.
 */
public final class Campaign {
    private static final long FIRST_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = 30_000;

    /** A term that lasts this long resets the backoff. */
    private static final long LONG_TERM_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Limits the search through the causes of an error, because they can form a cycle. */
    private static final int MAX_CAUSES = 32;

    /**
     * The errors that end a candidacy. A {@linkplain Retries#isTemporary temporary} one never does.
     */
    public enum EndsAt {
        /** The leader's work fails, or the cell rejects the lock request or the advertisement. */
        ANY_ERROR,
        /** The cell rejects the lock request or the advertisement, for example because a permission is missing. */
        REJECTION,
        /** No error ends the candidacy, because no caller would receive the error. */
        NO_ERROR
    }

    /**
     * The work that an application does while it is the leader.
     */
    public interface Work {
        /**
         * Runs the work of one term, stops it in time, and releases the lock.
         *
         * @return a future that completes on the event loop after the release. Its result says whether to rejoin the queue. It fails if
         *     the work failed while the candidate was still the leader
         */
        Future<Boolean> lead(Term term);

        /** Returns whether an error is temporary. This method is asked about errors that {@link Retries} considers permanent. */
        default boolean isTemporary(Throwable error) {
            return false;
        }
    }

    private final SessionKeeper sessions;
    private final Loop loop;
    private final Retries retries;
    private final LockTarget target;
    private final @Nullable Advertisement advertisement;
    private final EndsAt endsAt;
    private final Work work;
    private final System.Logger log;
    private final Backoff backoff;
    private final CandidateCounts counts;
    private final Promise<Void> done = Promise.promise();
    private @Nullable LockWait waiting;
    private @Nullable Pending<Void> advertising;
    private boolean isCounted;
    private boolean isLeading;
    private boolean isEnding;
    private int failedWaits;
    private int failedTerms;

    /** The campaign never closes {@code sessions}. {@code advertisement} is null unless the leader has a tag. */
    public Campaign(
            SessionKeeper sessions,
            LockTarget target,
            @Nullable Advertisement advertisement,
            EndsAt endsAt,
            Work work,
            System.Logger log) {
        this.advertisement = advertisement;
        this.sessions = sessions;
        this.loop = sessions.client().loop();
        this.retries = sessions.client().retries();
        this.target = target;
        this.endsAt = endsAt;
        this.work = work;
        this.log = log;
        this.backoff = retries.backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
        this.counts = CandidateCounts.of(sessions.client());
    }

    /** Joins the election. The future completes when the candidacy and its last term have ended, or fails with the error that ended it. */
    public Future<Void> begin() {
        counts.candidates().incrementAndGet();
        isCounted = true;
        done.future().onComplete(_ -> stopCounting());
        queue();
        return done.future();
    }

    /** Leaves the election. The caller must stop the work of the current term. The future completes when the queue entry is removed. */
    public Future<Void> end() {
        isEnding = true;
        stopCounting();
        Future<Void> left = waiting == null ? Future.succeededFuture() : waiting.cancel(new CancellationException());
        if (advertising != null) {
            advertising.cancel();
        }
        if (!isLeading) {
            done.tryComplete();
        }
        return left;
    }

    private void stopCounting() {
        if (isCounted) {
            isCounted = false;
            counts.candidates().decrementAndGet();
        }
    }

    private void queue() {
        if (!isEnding) {
            waiting = new LockWait(sessions, target, null, log);
            waiting.begin()
                    .compose(WaitResult::toLock)
                    .compose(this::advertise)
                    .onComplete(this::lead, this::waitFailed);
        }
    }

    /** A term begins only when the leader has its tag. Otherwise the candidate releases the lock, and its wait counts as failed. */
    private Future<HeldLock> advertise(HeldLock lock) {
        if (advertisement == null) {
            return Future.succeededFuture(lock);
        }
        advertising = advertisement.send(lock);
        return advertising.future().transform(result -> {
            if (result.succeeded() && !isEnding) {
                return Future.succeededFuture(lock);
            }
            Throwable failure = result.failed() ? result.cause() : new CancellationException();
            return lock.session().withinLease(lock.discard()).transform(_ -> Future.failedFuture(failure));
        });
    }

    private void waitFailed(Throwable failure) {
        boolean isTemporary = retries.isTemporary(failure);
        if (isEnding) {
            done.tryComplete();
        } else if (isTemporary || endsAt == EndsAt.NO_ERROR) {
            failedWaits++;
            counts.rejections().addAndGet(isTemporary ? 0 : 1);
            if (!target.notifyRetry(failure)) {
                retries.report(log, "still a candidate for " + target.name(), failure, failedWaits);
            }
            loop.after(backoff.delayMs(isTemporary ? 1 : failedWaits), this::queue);
        } else {
            done.fail(failure);
        }
    }

    private void lead(HeldLock lock) {
        isLeading = true;
        counts.leading().incrementAndGet();
        failedWaits = 0;
        long startNanos = loop.nanoTime();
        log.log(System.Logger.Level.INFO, "leads " + target.name() + " with token " + lock.token());
        Term term = new Term(lock);
        work.lead(term).onComplete((again, failure) -> {
            isLeading = false;
            counts.leading().decrementAndGet();
            term.ends(failure == null ? "its callback has returned" : "its callback has failed");
            if (loop.nanoTime() - startNanos >= LONG_TERM_NANOS) {
                failedTerms = 0;
            }
            if (failure != null) {
                workFailed(failure);
            } else if (again && !isEnding && term.hasSteppedDown) {
                loop.after(backoff.delayMs(1), this::queue);
            } else if (again && !isEnding) {
                queue();
            } else {
                done.complete();
            }
        });
    }

    private void workFailed(Throwable failure) {
        boolean isTemporary = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(each -> retries.isTemporary(each) || work.isTemporary(each));
        String what = "the leader's work for " + target.name() + " failed";
        if (!isTemporary && endsAt == EndsAt.ANY_ERROR) {
            done.fail(failure);
        } else if (isEnding) {
            done.complete();
            log.log(System.Logger.Level.WARNING, what, failure);
        } else {
            long pauseMs = backoff.delayMs(isTemporary ? 1 : ++failedTerms);
            // Start the timer before logging, because getMessage() of an application's error may throw.
            loop.after(pauseMs, this::queue);
            log.log(
                    isTemporary ? System.Logger.Level.WARNING : System.Logger.Level.ERROR,
                    what + "; this candidate queues again in " + pauseMs + " ms",
                    failure);
        }
    }

    /**
     * One term of leadership. Only the first reason for its end is logged. This class is thread-safe.
     */
    public final class Term {
        private final HeldLock lock;
        private final AtomicBoolean hasEnded = new AtomicBoolean();
        private volatile boolean hasSteppedDown;

        private Term(HeldLock lock) {
            this.lock = lock;
        }

        /** Returns the lock of the election. */
        public HeldLock lock() {
            return lock;
        }

        /** Logs that the application is giving up leadership. */
        public void ends(String why) {
            logEnd(System.Logger.Level.INFO, why);
        }

        /** Makes the candidate pause before it queues again, so that a leader that steps down immediately does not flood the cell. */
        public void stepsDown() {
            hasSteppedDown = true;
        }

        /** Logs that the lock has been lost, or may have been lost. */
        public void lost(String why) {
            logEnd(System.Logger.Level.WARNING, why);
        }

        private void logEnd(System.Logger.Level level, String why) {
            if (!hasEnded.getAndSet(true)) {
                log.log(level, "no longer leads " + target.name() + ": " + why);
            }
        }
    }
}
