package io.lockservice.client.sim;

import io.lockservice.client.sim.Fault.Kind;

/** Wrong rules for {@code LockService} and the locks below it. Each names the recipe and the fault that show it, and the checker that must then complain. */
enum ServiceMutant {
    NO_TIME_TO_STOP(
            "service/ClientHold",
            "settings.stopMarginMs(session.leaseMs())",
            "0",
            Recipe.SERVICE_LOCK,
            Kind.LOST_REQUEST,
            "but the cell does not|too many at once"),
    A_GRANT_WITHOUT_TIME(
            "internal/lock/LockWait",
            " || !hasTimeToStop(lock.session())",
            "",
            Recipe.SERVICE_LOCK,
            Kind.LATE_ANSWER,
            "is lost on arrival"),
    A_LIMIT_THAT_IS_IGNORED(
            "service/Locks",
            "target, limit, LOG",
            "target, null, LOG",
            Recipe.SERVICE_LOCK,
            Kind.OUTAGE,
            "with the limit"),
    AN_OUTAGE_ENDS_A_WAIT(
            "internal/lock/LockWait",
            "else if (shouldRetry(failure))",
            "else if (false)",
            Recipe.SERVICE_LOCK,
            Kind.OUTAGE,
            "has no limit"),
    A_CANCELLED_GRANT_STAYS(
            "service/Calls", "discard(value);", "", Recipe.SERVICE_LOCK, Kind.CANCEL, "does not know of"),
    A_LOSS_WITHOUT_NEWS(
            "service/HoldMachine",
            "listeners.forEach(calls::offLoop);",
            "",
            Recipe.SERVICE_LOCK,
            Kind.FORCED_RELEASE,
            "still open.*the news of a loss"),
    A_CLOSE_HIDES_THE_LOSS(
            "service/ClientHold",
            "throwIfFailed(failure);",
            "",
            Recipe.SERVICE_LOCK,
            Kind.FORCED_RELEASE,
            "close and isHeld disagree"),
    A_WRITE_WITHOUT_ITS_FENCE(
            "service/WriteFence",
            "return sender.apply(write.fencedBy(granted));",
            "return sender.apply(write);",
            Recipe.SERVICE_ELECTION,
            Kind.FORCED_RELEASE,
            "written without the lock"),
    ONLY_THE_LAST_LOCK_FENCES(
            "service/ClientHold",
            "if (locks.size() == 1 ||",
            "if (true ||",
            Recipe.SERVICE_LOCK_ALL,
            Kind.FORCED_RELEASE,
            "written although it knew"),
    A_LOCK_IS_LEFT_OUT(
            "service/Locks", ".distinct()", ".skip(1)", Recipe.SERVICE_LOCK_ALL, Kind.PAUSE, "lacks the lock"),
    ONE_PERMIT_TOO_MANY(
            "service/HoldSettings",
            "semaphore.count()",
            "semaphore.count() + 1",
            Recipe.SERVICE_PERMIT,
            Kind.PAUSE,
            "too many at once"),
    A_CLOSE_RELEASES_UNDER_WORK(
            "service/HolderCode",
            "Closing.waitsForClose(thread, closer)",
            "true",
            Recipe.SERVICE_LOCK,
            Kind.CLOSED_CLIENT,
            "releases .* under running code"),
    THE_STOP_TIMEOUT_RELEASES_UNDER_A_CALLBACK(
            "service/HolderCode",
            "calls.observers.overdue(name, true);",
            "if (leader != null) { leader.term.lock().discard(); }",
            Recipe.SERVICE_SHARDS,
            Kind.CLOSED_RECIPE,
            "releases .* under running code"),
    A_LOSS_RELEASES_UNDER_RUNNING_CODE(
            "service/ClientHold",
            "calls.loop.after(0, code::startStopTimer);",
            "calls.loop.after(session.remainingMs(), this::release);",
            Recipe.SERVICE_ELECTION,
            Kind.OUTAGE,
            "releases .* under running code"),
    A_SLOW_CANDIDATE_LOSES_ITS_LOCK(
            "service/Candidacy",
            "return thread.ended()",
            "return calls.loop.within(term.lock().session().remainingMs(), thread.ended())",
            Recipe.SERVICE_ELECTION,
            Kind.CLOSED_RECIPE,
            "releases .* under running code"),
    THE_MAXIMUM_HOLD_TIME_IS_IGNORED(
            "service/ClientHold",
            "settings.maxHoldMs() == 0",
            "true",
            Recipe.SERVICE_LOCK,
            Kind.PAUSE,
            "outlasts its maximum hold time"),
    A_LISTENER_HIDES_THE_LOSS(
            "lock/HeldLock",
            "throw lost;",
            "if (!mayHaveSeenRevocation) { throw lost; }",
            Recipe.LOCK,
            Kind.SUSPENSION,
            "a block has ended normally without"),
    A_RELEASE_HIDES_THE_LOSS(
            "lock/HeldLock",
            ": Future.failedFuture(lost)",
            ": released",
            Recipe.LOCK,
            Kind.PAUSE,
            "a release has succeeded without"),
    AN_UNLOCK_HIDES_THE_LOSS(
            "threadlock/ThreadLock",
            "if (!isHeld)",
            "if (false)",
            Recipe.THREAD_LOCK,
            Kind.PAUSE,
            "a block has ended normally without"),
    A_SHUTDOWN_CLOSES_THE_SESSION_OF_A_CALLBACK(
            "service/HolderCode",
            "session.keepLocksUntil(Future.any(finished(), locksEnded));",
            "",
            Recipe.SERVICE_ELECTION,
            Kind.CLOSED_SESSION,
            "releases .* under running code"),
    A_CLOSE_THAT_DOES_NOTHING(
            "service/BlockingService",
            "registrations\", () -> shutdown(caller)",
            "registrations\", Future::succeededFuture",
            Recipe.SERVICE_LOCK,
            Kind.CLOSED_SESSION,
            "outlives its service"),
    A_CLOSE_LEAVES_THE_SESSION(
            "service/Lifecycle",
            "sessions.closeWhen(releaseUnused())",
            "releaseUnused()",
            Recipe.SERVICE_LOCK,
            Kind.PAUSE,
            "the cell keeps \\["),
    A_TAG_OUTLASTS_ITS_HOLD(
            "server/registry/RegistryChanges",
            "step.locks.add(name);",
            "",
            Recipe.SERVICE_ADVERTISED_LEADER,
            Kind.FORCED_RELEASE,
            "a lookup finds .* while the lock is held by"),
    A_TERM_BEGINS_WITHOUT_ITS_TAG(
            "internal/election/Campaign",
            "result.succeeded() && !isEnding",
            "!isEnding",
            Recipe.SERVICE_ADVERTISED_LEADER,
            Kind.DENIAL,
            "leads without its tag"),
    A_LOSS_ENDS_THE_CANDIDACY(
            "service/Candidacy",
            "succeededFuture(wasStopped)",
            "succeededFuture(false)",
            Recipe.SERVICE_ELECTION,
            Kind.FORCED_RELEASE,
            "without a reason"),
    A_FORMER_LEADER_WORKS_ON(
            "service/LeaderThread",
            "Objects.requireNonNullElse(delegate, thread).interrupt();",
            "",
            Recipe.SERVICE_ELECTION,
            Kind.FORCED_RELEASE,
            "work runs under"),
    A_LOSS_DURING_A_STOP_INTERRUPTS_NOBODY(
            "service/HoldMachine",
            "if (!transition(Event.LOSS))",
            "if (phase.state != HoldState.HELD || !transition(Event.LOSS))",
            Recipe.SERVICE_ELECTION,
            Kind.NO_CONNECTION,
            "but the cell does not|too many at once"),
    A_STOP_IS_A_LOSS(
            "service/HoldMachine",
            "leader == null && !listeners.isEmpty()",
            "leader == null",
            Recipe.SERVICE_LOCK,
            Kind.CLOSED_SESSION,
            "a stop has failed the block"),
    A_RUN_SUCCEEDS_WITHOUT_ITS_LOCK(
            "service/JobRuns",
            "return loss == null ||",
            "return true ||",
            Recipe.SERVICE_JOB,
            Kind.FORCED_RELEASE,
            "no run has finished|an unfinished run"),
    AN_OUTAGE_SKIPS_A_TICK(
            "internal/job/JobCall",
            "|| timeLeftMs.getAsLong() == 0",
            "|| true",
            Recipe.SERVICE_JOB,
            Kind.OUTAGE,
            "still has time"),
    AN_OLDER_TICK_RUNS_AGAIN(
            "server/http/resource/job/Job",
            "asked < tick ? Status.SUPERSEDED : Status.DUE",
            "Status.DUE",
            Recipe.SERVICE_JOB,
            Kind.PAUSE,
            "a tick runs although"),
    A_COMPLETED_TICK_RUNS_AGAIN(
            "server/http/resource/job/Job",
            "completed.contains(asked)",
            "completed.contains(asked) && asked != tick",
            Recipe.SERVICE_JOB,
            Kind.PAUSE,
            "a tick runs although|two calls have completed"),
    A_TICK_HAS_UNLIMITED_ATTEMPTS(
            "server/http/resource/job/Job",
            "attempts < maxAttempts",
            "true",
            Recipe.SERVICE_JOB,
            Kind.PAUSE,
            "too many runs"),
    FAILED_WORK_ABANDONS_ITS_SHARD(
            "service/HoldSettings",
            "EndsAt.NO_ERROR",
            "EndsAt.ANY_ERROR",
            Recipe.SERVICE_SHARDS,
            Kind.DENIAL,
            "have owners"),
    AN_OUTDATED_LEADER_STAYS(
            "service/LeaderWatch",
            "if (isOutdated)",
            "if (false)",
            Recipe.SERVICE_LEADER_WATCH,
            Kind.LATE_ANSWER,
            "shows .* instead of"),
    A_START_IS_NOT_REPEATED(
            "service/StateSubscription",
            "repeatUnlessStarted(startSource.get(), startSource, number + 1);",
            "",
            Recipe.SERVICE_LEADER_WATCH,
            Kind.NO_CONNECTION,
            "never starts"),
    TWO_CALLS_OF_A_LISTENER_RACE(
            "service/StateSubscription",
            "isCalling || ",
            "",
            Recipe.SERVICE_LEADER_WATCH,
            Kind.PAUSE,
            "a watch goes back"),
    A_CLOSED_WATCH_GOES_ON(
            "service/StateSubscription",
            "if (!isClosed)",
            "if (true)",
            Recipe.SERVICE_LEADER_WATCH,
            Kind.CLOSED_RECIPE,
            "a closed watch shows");

    final String type;
    final String from;
    final String to;
    final Recipe recipe;
    final Kind fault;

    /** A regular expression. */
    final String complaint;

    ServiceMutant(String type, String from, String to, Recipe recipe, Kind fault, String complaint) {
        this.type = type;
        this.from = from;
        this.to = to;
        this.recipe = recipe;
        this.fault = fault;
        this.complaint = complaint;
    }
}
