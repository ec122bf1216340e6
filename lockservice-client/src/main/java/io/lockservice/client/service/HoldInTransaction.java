package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.client.internal.lock.ThreadTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a hold open until its database transaction has completed and the application has closed every {@link NestedHold} view of it. This
 * class is thread-safe.
 */
final class HoldInTransaction implements ThreadTransactions.KeptLock {
    private final Calls calls;
    private final ClientHold hold;
    private final Set<String> keys;
    private final HoldSettings settings;

    /** False if the transaction has reentered a hold that was acquired outside it. The code that acquired that hold also closes it. */
    private final boolean closesHold;

    private int openViews;
    private boolean isCompleted;

    /** Acquires locks, and blocks until it has them. */
    interface Acquisition {
        Hold acquire(List<String> names, HoldSettings settings) throws InterruptedException;
    }

    private HoldInTransaction(
            Calls calls, ClientHold hold, boolean closesHold, List<String> names, HoldSettings settings) {
        this.calls = calls;
        this.hold = hold;
        this.keys = names.stream()
                // The node of a permit does not have the name of its semaphore.
                .filter(each -> settings.permits() > 0 || hold.hasLock(calls.fullName(each)))
                .map(each -> key(calls, each))
                .collect(Collectors.toSet());
        this.settings = settings;
        this.closesHold = closesHold;
    }

    /** Returns a view of these locks. It reuses those that the transaction still keeps, and acquires only the others. */
    static Hold acquire(
            Calls calls,
            ThreadTransactions.Transaction transaction,
            List<String> names,
            HoldSettings settings,
            Acquisition acquisition)
            throws InterruptedException {
        List<String> missing = new ArrayList<>(names);
        List<HoldInTransaction> used = new ArrayList<>();
        for (ThreadTransactions.KeptLock each : transaction.kept()) {
            if (each instanceof HoldInTransaction kept
                    && kept.isReusable(calls, settings)
                    && missing.removeIf(name -> kept.keys.contains(key(calls, name)))) {
                kept.hold.throwIfFailed(kept.hold.failure());
                used.add(kept);
            }
        }
        if (used.isEmpty() || !missing.isEmpty()) {
            Hold acquired = acquisition.acquire(missing, settings.inTransactionOf(Thread.currentThread()));
            for (ClientHold part :
                    acquired instanceof NestedHold nested ? nested.parts() : List.of((ClientHold) acquired)) {
                boolean isNew = part.equals(NestedHold.acquiredFor(acquired));
                HoldInTransaction added = new HoldInTransaction(calls, part, isNew, missing, settings);
                transaction.keep(added);
                used.add(added);
            }
        }
        used.forEach(HoldInTransaction::onViewOpened);
        return NestedHold.of(
                used.stream().map(each -> each.hold).toList(),
                String.join(", ", names),
                () -> used.forEach(HoldInTransaction::onViewClosed));
    }

    private static String key(Calls calls, String name) {
        return Calls.withoutCell(calls.fullName(name));
    }

    private synchronized boolean isReusable(Calls caller, HoldSettings requested) {
        return closesHold
                && calls.equals(caller)
                && (openViews == 0 || requested.isReentrant())
                && settings.permits() == requested.permits()
                && hold.covers(requested.options().mode());
    }

    @Override
    public void requireHeld() {
        hold.verifyBeforeCommit();
    }

    @Override
    public void completed() {
        synchronized (this) {
            isCompleted = true;
        }
        closeIfUnused();
    }

    private synchronized void onViewOpened() {
        openViews++;
    }

    private void onViewClosed() {
        synchronized (this) {
            openViews--;
        }
        closeIfUnused();
    }

    private synchronized boolean isUnused() {
        return isCompleted && openViews == 0;
    }

    private void closeIfUnused() {
        if (closesHold && isUnused()) {
            try {
                hold.close();
            } catch (LockLostException _) {
                // If the loss matters to the application, closing a view or the check before the commit has already
                // reported it.
            }
        }
    }
}
