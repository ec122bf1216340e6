package io.lockservice.client.lock;

import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.client.Session;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.time.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Orders the requests of one session for one lock, so that only the request at the head is sent to the cell.
 *
 * <p>The cell grants locks to sessions. Without this queue, two threads that share a session would both get an exclusive lock.
 *
 * <p>Readers behind the head share its grant, but only if no other session waits in the cell's queue. Otherwise overlapping readers could
 * starve a writer. This class must be used only on the client's event loop.
 */
final class LocalQueue {
    private static final long RECHECK_INTERVAL_MS = 500;

    private final Session session;
    private final String name;
    private final Runnable onEmpty;
    private final SequencedSet<QueueEntry> waiting = new LinkedHashSet<>();
    private @Nullable QueueEntry head;
    private boolean isQueryingCell;

    /** The timer for the next query. It is set while the waiting readers pause between two queries to the cell. */
    private Loop.@Nullable Timer recheckTimer;

    /** {@code onEmpty} runs when the last request has left. */
    LocalQueue(Session session, String name, Runnable onEmpty) {
        this.session = session;
        this.name = name;
        this.onEmpty = onEmpty;
    }

    void add(QueueEntry request) {
        QueueEntry ahead = head;
        if (ahead == null) {
            head = request;
            request.reachedHead();
            return;
        }
        boolean canShareGrant = canShare(ahead, request);
        boolean isSameActor = ahead.belongsToActor(request.options().actor());
        SessionGrant grant = ahead.grant();
        if (isSameActor
                && canShareGrant
                && grant != null
                && grant.admitsReaders()
                && session.state() == Session.State.SAFE) {
            // This actor already holds the lock, so joining the grant does not make a waiting writer wait for a new
            // reader.
            request.share(grant);
        } else if (request.isTryLock() && !canProceedWithoutWaiting(ahead, request)) {
            request.giveUp(new WaitResult.Queued(name, "this session already holds or waits for " + name));
        } else if (isSameActor && !canShareGrant && request.options().waitTime() == null) {
            request.fail(Problems.exception(
                    ProblemCode.DEADLOCK.label(),
                    request.options().actor() + " has " + name
                            + " already, and would wait for itself: release it first"));
        } else {
            waiting.add(request);
            admitReaders();
        }
    }

    void remove(QueueEntry request) {
        if (!request.equals(head)) {
            waiting.remove(request);
        } else if (waiting.isEmpty()) {
            head = null;
            onEmpty.run();
        } else {
            QueueEntry next = waiting.getFirst();
            waiting.remove(next);
            head = next;
            next.reachedHead();
        }
        admitReaders();
    }

    /** Returns whether the head only waits for the cell to confirm its withdrawal or release. */
    boolean awaitsCleanup() {
        return head != null && head.isLeaving();
    }

    /** Checks at once whether the waiting readers may join the grant. A new grant makes the previous query obsolete. */
    void recheckReaders() {
        if (recheckTimer != null) {
            recheckTimer.cancel();
            recheckTimer = null;
        }
        admitReaders();
    }

    /** Lets the readers directly behind the head join its grant, if the cell confirms that they would not overtake a waiting session. */
    private void admitReaders() {
        QueueEntry ahead = head;
        if (ahead == null || waiting.isEmpty() || isQueryingCell || recheckTimer != null || ahead.isLeaving()) {
            return;
        }
        List<QueueEntry> readers =
                waiting.stream().takeWhile(each -> canShare(ahead, each)).toList();
        if (ahead.grant() == null ? readers.stream().noneMatch(QueueEntry::isTryLock) : readers.isEmpty()) {
            return;
        }
        isQueryingCell = true;
        SessionGrant grantAtQuery = ahead.grant();
        session.call(LockApi.getLock(name)).future().onComplete((lock, failure) -> {
            // A caller without read permission cannot see the cell's queue, so its readers always join.
            boolean isFree = lock != null
                    ? isFreeForReaders(lock, readers)
                    : failure != null && Problems.isCode(failure, ProblemCode.PERMISSION_DENIED);
            SessionGrant grant = ahead.grant();
            boolean isShared =
                    isFree && grant != null && grant.admitsReaders() && session.state() == Session.State.SAFE;
            for (QueueEntry reader : readers) {
                if (isShared && grant != null && grant.admitsReaders() && waiting.remove(reader)) {
                    reader.share(grant);
                }
            }
            boolean hasChanged = !ahead.equals(head) || !Objects.equals(grant, grantAtQuery);
            isQueryingCell = false;
            recheckTimer = session.client()
                    .loop()
                    .after(isShared || hasChanged ? 0 : RECHECK_INTERVAL_MS, this::recheckReaders);
        });
    }

    /** Returns whether the lock has only shared holders and no waiters. If not, the readers that are try-locks give up. */
    private boolean isFreeForReaders(LockApi.Lock lock, List<QueueEntry> readers) {
        List<Reply.Holder> holders = LockApi.toPublic(lock.holders());
        int waiters = lock.waiters().size();
        if (waiters == 0 && holders.stream().allMatch(holder -> holder.mode() == LockMode.SHARED)) {
            return true;
        }
        readers.stream()
                .filter(reader -> reader.isTryLock() && waiting.contains(reader))
                .forEach(reader -> reader.giveUp(
                        new WaitResult.Busy(name, "a writer holds or waits for " + name, holders, waiters)));
        return false;
    }

    /** Returns whether everything ahead of {@code request} is being released or can be shared with it. */
    private boolean canProceedWithoutWaiting(QueueEntry ahead, QueueEntry request) {
        return (ahead.isLeaving() || canShare(ahead, request))
                && waiting.stream().allMatch(each -> canShare(each, request));
    }

    /** Two readers can share a grant if its lock-delay is long enough for both, because the cell stores only one lock-delay per grant. */
    private static boolean canShare(QueueEntry ahead, QueueEntry behind) {
        return ahead.options().mode() == LockMode.SHARED
                && behind.options().mode() == LockMode.SHARED
                && ahead.options().lockDelayMs() >= behind.options().lockDelayMs();
    }
}
