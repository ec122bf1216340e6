package io.lockservice.client.service;

import io.lockservice.Leader;
import io.lockservice.Listener;
import io.lockservice.LockService;
import io.lockservice.Subscription;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.watch.Gap;
import io.lockservice.client.watch.Watch;
import io.lockservice.client.watch.WatchEvent;
import io.lockservice.client.watch.WatchListener;
import io.lockservice.client.watch.WatchOptions;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** Asks who leads after each event of an election's node, one question at a time. Confined to the loop. */
final class LeaderWatch implements WatchListener {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    private final Locks locks;
    private final String name;
    private final Watch events;
    private final Changes<Optional<Leader>> changes;
    private boolean isAsking = true;
    private boolean isOutdated;

    LeaderWatch(Locks locks, String name, Listener<Optional<Leader>> listener) {
        this.locks = locks;
        this.name = Checked.nodeName("an election", locks.calls().fullName(name));
        this.events =
                Watch.of(locks.calls().client, this.name, WatchOptions.node().withoutContent(), this);
        this.changes = new Changes<>(locks.calls(), "the leader of " + name, listener, events::shutdown);
    }

    Pending<Subscription> begin() {
        return changes.begin(() -> events.start().compose(_ -> ask()));
    }

    @Override
    public void changed(List<WatchEvent> ofRevision) {
        refresh();
    }

    @Override
    public void missed(Gap gap) {
        refresh();
    }

    private void refresh() {
        isOutdated = true;
        if (!isAsking) {
            keepAsking(1);
        }
    }

    private void keepAsking(int attempt) {
        if (!changes.isClosed()) {
            ask().onFailure(failure -> {
                Retries retries = locks.calls().client.retries();
                retries.report(LOG, "the leader of " + name + " is not known", failure, attempt);
                locks.calls().loop.after(retries.pauseMs(attempt), () -> keepAsking(attempt + 1));
            });
        }
    }

    private Future<?> ask() {
        isAsking = true;
        isOutdated = false;
        return locks.leader(name).future().onSuccess(leader -> {
            isAsking = false;
            changes.offer(leader);
            if (isOutdated) {
                refresh();
            }
        });
    }
}
