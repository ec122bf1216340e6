package io.lockservice.client.registry;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Pending;
import io.lockservice.client.calls.Raw;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.protocol.SameCell;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The instances of a service, brought up to date with the differences that the cell sends. Confined to the loop. */
final class ServiceCache {
    private static final long NO_REVISION = -1;

    private final LockServiceClient client;
    private final String name;
    private final boolean hasAnyStatus;
    private final NavigableMap<String, ServiceInstance> byId = new TreeMap<>(ServiceCache::inOrderOfCell);
    private final SameCell sameCell = new SameCell();
    private List<ServiceInstance> instances = List.of();
    private long revision = NO_REVISION;

    /** Whether the latest answer said which cell it came from. Differences apply only to a list from the same cell. */
    private boolean knowsCell;

    private @Nullable Pending<?> asking;
    private boolean closed;

    /** An empty cache. Without {@code hasAnyStatus} it gets only the instances that are up. */
    ServiceCache(LockServiceClient client, String name, boolean hasAnyStatus) {
        this.client = client;
        this.name = name;
        this.hasAnyStatus = hasAnyStatus;
    }

    @Nullable
    ServiceInstance instance(String id) {
        return byId.get(id);
    }

    /** Whether {@link #update} will wait for a change. Otherwise it reads the whole list at once. */
    boolean canWait() {
        return revision != NO_REVISION;
    }

    /** Asks the cell, which waits up to {@code waitMs} for a change. Completes on the loop. One call at a time. */
    Future<ServiceChange> update(long waitMs) {
        // After a failure the cell may have been recreated, and its revisions may be smaller than those of the old one.
        return read(waitMs).andThen(result -> revision = result.failed() ? NO_REVISION : revision);
    }

    /** Replaces the cached instances with {@code list}, which is part of {@code response}. */
    ServiceChange replace(Response response, List<ServiceApi.Instance> list, long at) {
        isSameCell(response);
        return replace(list, at);
    }

    /** Cancels the request that waits, and all later ones. */
    void close() {
        closed = true;
        if (asking != null) {
            asking.cancel();
        }
    }

    private Future<ServiceChange> read(long waitMs) {
        return ask(waitMs).compose(this::take);
    }

    private Future<Raw<ServiceApi.Service>> ask(long waitMs) {
        if (closed) {
            return Future.failedFuture(new CancellationException("the cache of " + name + " is closed"));
        }
        Promise<Raw<ServiceApi.Service>> answered = Promise.promise();
        String status = hasAnyStatus ? "any" : "";
        Long since = canWait() ? revision : null;
        Pending<Raw<ServiceApi.Service>> asked = client.poll(
                ServiceApi.followService(name, since, waitMs, true, status).raw(),
                ServiceApi.followService(name, since, 0, true, status).operation());
        asking = asked;
        asked.future()
                .onComplete(result -> client.loop().execute(() -> {
                    asking = null;
                    answered.handle(result);
                }));
        return answered.future();
    }

    private Future<ServiceChange> take(Raw<ServiceApi.Service> reply) {
        ServiceApi.Service service = reply.value();
        List<ServiceApi.Instance> changed = service.changed();
        if (!canWait() || changed == null) {
            return Future.succeededFuture(replace(reply.response(), service.instances(), service.revision()));
        }
        if (!isSameCell(reply.response())) {
            revision = NO_REVISION;
            return read(0);
        }
        return Future.succeededFuture(apply(changed, service.removed(), service.revision()));
    }

    private boolean isSameCell(Response response) {
        boolean knewCell = knowsCell;
        knowsCell = SameCell.isNamedIn(response);
        return sameCell.isStill(response) && knewCell && knowsCell;
    }

    private ServiceChange replace(List<ServiceApi.Instance> list, long at) {
        ServiceChange change = ServiceChange.between(instances, InstanceJson.read(name, list));
        revision = at;
        instances = change.instances();
        change.removed().forEach(each -> byId.remove(each.id()));
        change.added().forEach(each -> byId.put(each.id(), each));
        change.updated().forEach(each -> byId.put(each.id(), each));
        return change;
    }

    /** Compares only what has changed. */
    private ServiceChange apply(List<ServiceApi.Instance> changed, List<String> removedIds, long at) {
        List<ServiceInstance> added = new ArrayList<>();
        List<ServiceInstance> removed = new ArrayList<>();
        List<ServiceInstance> updated = new ArrayList<>();
        removedIds.forEach(id -> remove(id, removed));
        for (ServiceApi.Instance each : changed) {
            ServiceInstance now = InstanceJson.instance(name, each).orElse(null);
            if (now == null) {
                remove(each.id(), removed);
                continue;
            }
            ServiceInstance was = byId.put(now.id(), now);
            if (!now.equals(was)) {
                (was == null ? added : updated).add(now);
            }
        }
        revision = at;
        if (!added.isEmpty() || !removed.isEmpty() || !updated.isEmpty()) {
            instances = List.copyOf(byId.values());
        }
        return new ServiceChange(instances, List.copyOf(added), List.copyOf(removed), List.copyOf(updated));
    }

    private void remove(String id, List<ServiceInstance> removed) {
        ServiceInstance was = byId.remove(id);
        if (was != null) {
            removed.add(was);
        }
    }

    /** The cell sorts by code points, which {@link String#compareTo} does not. */
    private static int inOrderOfCell(String left, String right) {
        for (int i = 0; i < Math.min(left.length(), right.length()); i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }
}
