package io.lockservice.client.engine;

import io.lockservice.UnavailableException;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.Finality;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delays a client's first writes until it has verified that all configured addresses belong to one cell. Otherwise two
 * clients with the same addresses could acquire the same lock in different cells. This class must be used only on the
 * client's event loop.
 */
final class AddressCheck {
    /** How long an unreachable address delays the first write. */
    private static final long PROBE_MS = 1_000;

    private final Failover failover;
    private final Loop loop;
    private final List<Address> configured;
    private boolean hasPassed;
    private @Nullable Future<Void> running;

    AddressCheck(Failover failover, Settings settings) {
        this.failover = failover;
        this.loop = failover.loop();
        this.configured = settings.addresses().stream().distinct().toList();
        this.hasPassed = configured.size() == 1 || !settings.cellId().isEmpty();
    }

    /** Sends the write once the check has passed, or fails the write without sending it. Concurrent writes share one check. */
    void sendIfOneCell(CellCall<?> write, long deadlineNanos) {
        if (hasPassed) {
            write.send();
            return;
        }
        Future<Void> earlier = running;
        boolean isShared = earlier != null && !earlier.isComplete();
        Future<Void> check = earlier != null && isShared ? earlier : check(deadlineNanos);
        running = check;
        // A check that this write has started already ends by the write's deadline, with a more informative failure
        // than a timeout.
        Future<Void> ended = isShared ? loop.within(Loop.ceilMs(deadlineNanos - loop.elapsedNanos()), check) : check;
        ended.onComplete(_ -> {
            if (write.isDone()) {
                return;
            }
            if (hasPassed) {
                write.send();
            } else if (!check.isComplete()) {
                write.fail(new UnavailableException(
                        "unreachable", "not executed: the cell did not respond in time. Try again later", null));
            } else if (isShared
                    && check.cause() instanceof UnavailableException
                    && deadlineNanos - loop.elapsedNanos() > 0) {
                sendIfOneCell(write, deadlineNanos);
            } else {
                write.fail(check.cause());
            }
        });
    }

    private Future<Void> check(long deadlineNanos) {
        return failover.start(CellApi.listReplicas("", 0).operation(), deadlineNanos)
                .future()
                .compose(
                        this::compareWithCell,
                        failure -> Finality.of(failure) == Finality.REJECTED
                                ? compare(new LinkedHashMap<>(), Set.of())
                                : Future.failedFuture(failure))
                .andThen(result -> hasPassed = result.succeeded());
    }

    private Future<Void> compareWithCell(Failover.Result list) {
        Map<Address, String> ids = new LinkedHashMap<>();
        ids.put(list.address(), list.response().cellId());
        return compare(ids, failover.members().listedIn(list.response()));
    }

    /**
     * Probes only the addresses that are not known to be members, so that a typical client opens no additional
     * connection.
     */
    private Future<Void> compare(Map<Address, String> ids, Set<Address> members) {
        Map<Address, Future<Response>> probes = new LinkedHashMap<>();
        configured.stream()
                .filter(each -> !ids.containsKey(each) && !members.contains(each))
                .forEach(each -> probes.put(each, probe(each)));
        return loop.within(PROBE_MS, Future.join(List.copyOf(probes.values()))).compose(_ -> {
            probes.forEach((address, probe) ->
                    ids.put(address, probe.succeeded() ? probe.result().cellId() : ""));
            ids.values().removeIf(String::isEmpty);
            if (Set.copyOf(ids.values()).size() <= 1) {
                return Future.succeededFuture();
            }
            List<String> cells = ids.entrySet().stream()
                    .map(each -> each.getKey() + " belongs to the cell " + each.getValue())
                    .toList();
            return Future.failedFuture(Problems.exception(
                    "cells-differ",
                    "not executed: " + String.join(", and ", cells)
                            + ". Correct the list of addresses, or pin the id of the right cell"));
        });
    }

    /** The probe carries no token, because the address may belong to an untrusted server. */
    private Future<Response> probe(Address address) {
        ApiRequest live = CellApi.isLive().operation();
        return failover.transport()
                .send(new Call(address, Lane.CALL, live.method(), live.path(), Map.of(), null, PROBE_MS));
    }
}
