package io.lockservice.client.engine;

import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.Records;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.SameCell;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Verdict;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Discovers the cell's members and its leader, and adds the reachable members to {@link Endpoints}. This class must be
 * used only on the client's event loop.
 *
 * <p>One long poll always waits for a membership change, because an idle client could otherwise miss the replacement of
 * all members.
 *
 * <p>An address that the cell reports may be unreachable from this client, or may lead to another cell, as
 * {@code 127.0.0.1} can. No call is therefore sent to such an address until this cell has responded to a probe there.
 * The leader is probed immediately, and the other members only when a replica has failed or is late.
 *
 * <p>The client prefers the leader. However, a cell with observers has distant replicas, and only the order of the
 * configured addresses shows which ones are near. In such a cell, and when discovery is disabled, the client returns to
 * the first configured address that works, and stays there if it is an observer. The client never discovers the address
 * of an observer. Each move starts with a probe, so no call waits for the new connection.
 */
final class Members {
    /** The delay before the first poll. An application that exits sooner never requests the list of members. */
    private static final long FIRST_POLL_MS = 1_000;

    private static final long WAIT_MS = 20_000;

    /**
     * A poll that returns no change in less than this time is treated as not having waited. A proxy may shorten the
     * wait.
     */
    private static final long WAITED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PROBE_PAUSE_MS = 1_000;
    private static final long RETURN_PAUSE_MS = 5_000;
    private final Failover failover;
    private final Loop loop;
    private final Settings settings;
    private final Endpoints endpoints;
    private final Backoff pauses;
    private final Set<Address> probed = new HashSet<>();
    private final Set<Address> observers = new HashSet<>();

    private Set<Address> members = Set.of();
    private @Nullable Response list;
    private volatile Set<String> dataIds = Set.of();
    private String tag = "";
    private int emptyPolls;
    private Loop.@Nullable Timer timer;
    private boolean isStarted;
    private boolean isDiscoveryOff;
    private boolean isClosed;
    private boolean isTls;

    /**
     * The leader's address. It is null until the client opens a session or sees a leader change, and until then the
     * client stays at its configured replica.
     */
    private @Nullable Address leader;

    Members(Failover failover, Settings settings, Random random) {
        this.failover = failover;
        this.loop = failover.loop();
        this.endpoints = failover.endpoints();
        this.settings = settings;
        this.pauses = new Backoff(FIRST_POLL_MS, WAIT_MS, random);
        this.isDiscoveryOff = !settings.followLeader();
        this.isTls = settings.addresses().stream().anyMatch(Address::tls);
    }

    /** Starts the background requests when the client makes its first call. */
    void begin() {
        if (isStarted) {
            return;
        }
        isStarted = true;
        expectAddresses();
        if (!isDiscoveryOff) {
            timer = loop.after(FIRST_POLL_MS, this::poll);
        } else if (endpoints.size() > 1) {
            scheduleReturn();
        }
    }

    private void expectAddresses() {
        failover.transport()
                .expect(Stream.concat(settings.addresses().stream(), members.stream())
                        .toList());
    }

    /** Returns whether the cell lists this address as a member, which means that it leads to only one replica. */
    boolean contains(Address address) {
        return members.contains(address);
    }

    void close() {
        isDiscoveryOff = true;
        isClosed = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Records the leader that the cell has named when it opened a session. */
    void onLeaderReported(Address reported) {
        isTls = reported.tls();
        Address address = isDiscoveryOff ? null : translated(reported);
        if (address != null && !address.equals(leader)) {
            leader = address;
            if (endpoints.knows(address)) {
                followLeader();
            } else {
                discoverLeader();
            }
        }
    }

    /**
     * Probes the members that the client has not used yet. It may need them soon, because a replica has failed or is
     * late.
     */
    void probeAll() {
        members.stream().filter(each -> !endpoints.knows(each)).forEach(this::probe);
    }

    void discoverLeader() {
        if (!isDiscoveryOff && !observers.contains(endpoints.current())) {
            failover.start(CellApi.getCell().operation())
                    .future()
                    .onSuccess(answered -> update(answered.response(), true));
        }
    }

    /**
     * Polls for membership changes. The request bypasses {@link CellCall}, so that its failures do not appear in the
     * application's log or metrics.
     */
    private void poll() {
        Address address = endpoints.best();
        long sentNanos = loop.elapsedNanos();
        list(address, tag, WAIT_MS).onComplete((response, _) -> {
            if (isDiscoveryOff) {
                return;
            }
            String before = tag;
            if (response != null) {
                endpoints.succeeded(address);
                tag = read(response).tag();
                update(response, leader != null);
            }
            boolean hasWaited = response != null && loop.elapsedNanos() - sentNanos >= WAITED_NANOS;
            emptyPolls = hasWaited || !tag.equals(before) ? 0 : emptyPolls + 1;
            // After a failure, try the other addresses in one round that starts at a random time.
            int round = response == null && !endpoints.best().equals(address) ? endpoints.size() : 1;
            long pauseMs = emptyPolls % round == 0 ? pauses.delayMs(emptyPolls / round) : 0;
            timer = loop.after(emptyPolls == 1 && round > 1 ? failover.retries().spreadMs() : pauseMs, this::poll);
        });
    }

    /** Requests the list of replicas from one address. The future fails unless that address returns the list. */
    private Future<Response> list(Address address, String known, long waitMs) {
        ApiCall<?> call = CellApi.listReplicas(known, waitMs);
        return send(address, call).transform(result -> {
            Verdict verdict = result.failed() ? Verdict.NOT_THE_CELL : verdict(result.result(), call);
            if (verdict == Verdict.NOT_THE_CELL || verdict == Verdict.UNCERTAIN) {
                failover.markFailed(address);
            }
            if (verdict != Verdict.DONE) {
                return Future.failedFuture(address + " does not serve");
            }
            observers.remove(address);
            if (read(result.result()).observer()) {
                observers.add(address);
            }
            return Future.succeededFuture(result.result());
        });
    }

    /**
     * Periodically tries to return to an earlier configured address. Nothing is sent while the client uses its first
     * address.
     */
    private void scheduleReturn() {
        timer = loop.after(RETURN_PAUSE_MS, () -> {
            scheduleReturn();
            returnTo(endpoints.beforeCurrent().iterator());
        });
    }

    /**
     * Moves to the first address of {@code preferred} that works. If that is a voter, the client then moves on to the
     * leader.
     */
    private void returnTo(Iterator<Address> preferred) {
        Address first = preferred.hasNext() && !isClosed ? preferred.next() : null;
        // Do not move from one voter to another, because that opens connections without any benefit.
        if (first == null || (members.contains(first) && members.contains(endpoints.current()))) {
            followLeader();
            return;
        }
        list(first, "", 0).onFailure(_ -> returnTo(preferred)).onSuccess(_ -> {
            if (observers.contains(first) || !endpoints.current().equals(leader)) {
                failover.leave(first, _ -> false);
                followLeader();
            }
        });
    }

    /**
     * Moves the waiting calls away from a replica that is shutting down, as soon as another connection works. The
     * future fails if none does.
     */
    Future<?> leaveDraining(Address from) {
        Set<Address> candidates = new LinkedHashSet<>(List.of(endpoints.current()));
        if (leader != null && !observers.contains(from) && endpoints.knows(leader)) {
            candidates.add(leader);
        }
        candidates.addAll(endpoints.all());
        candidates.remove(from);
        Future<Address> next = Future.failedFuture("no other address");
        for (Address each : candidates) {
            next = next.recover(_ -> list(each, "", 0).map(each));
        }
        for (Address each : members) {
            next = next.recover(failure -> endpoints.knows(each)
                    ? Future.failedFuture(failure)
                    : probe(each).map(each));
        }
        // As a last resort, reconnect to the same address, because it may be a proxy.
        return next.recover(_ -> {
                    failover.transport().reopen(from);
                    return list(from, "", 0).map(from);
                })
                .onSuccess(to -> failover.leave(to, each -> each.address.equals(from) && each.isLongPoll()));
    }

    private void followLeader() {
        if (leader != null && prefers(leader)) {
            probe(leader);
        }
    }

    private boolean prefers(Address address) {
        return address.equals(leader)
                && !address.equals(endpoints.current())
                && !observers.contains(endpoints.current());
    }

    private static CellApi.Members read(Response response) {
        return Records.read(response.json(), CellApi.Members.class);
    }

    /**
     * Updates the members from the cell's status or from the list of replicas, which has a subset of the same fields.
     */
    private void update(Response response, boolean followsLeader) {
        CellApi.Members reply = read(response);
        Map<Integer, Address> byId = new HashMap<>();
        Set<Address> all = new LinkedHashSet<>();
        for (CellApi.Member each : reply.replicas()) {
            Address address = each.http() > 0 ? translated(reported(each)) : null;
            if (address != null) {
                byId.put(each.id(), address);
                all.add(address);
            }
        }
        list = response;
        updateDataIds(SameCell.dataIn(response));
        members = all;
        expectAddresses();
        endpoints.keepOnly(all);
        leader = followsLeader ? byId.getOrDefault(reply.leader(), leader) : null;
        returnTo(reply.observerCount() > 0 ? endpoints.beforeCurrent().iterator() : Collections.emptyIterator());
    }

    /** Returns the addresses of the members in a list of replicas. */
    Set<Address> listedIn(Response response) {
        return read(response).replicas().stream()
                .filter(each -> each.http() > 0)
                .map(each -> translated(reported(each)))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private void updateDataIds(Set<String> now) {
        if (!dataIds.containsAll(now)) {
            Set<String> all = new HashSet<>(now);
            if (!Collections.disjoint(dataIds, now)) {
                all.addAll(dataIds);
            }
            dataIds = Set.copyOf(all);
        }
    }

    /** Returns the IDs of the data of the current and former members. Any thread may call this method. */
    Set<String> dataIds() {
        return dataIds;
    }

    /**
     * Returns the address of a member. The list does not say whether a member uses TLS, but either all replicas do or
     * none does.
     */
    private Address reported(CellApi.Member member) {
        List<Address> configured = settings.addresses();
        Address secure = new Address(member.host(), member.http(), true);
        Address plain = new Address(member.host(), member.http(), false);
        return configured.contains(secure) || (isTls && !configured.contains(plain)) ? secure : plain;
    }

    /** Applies the address translator. Returns null if the client must not use the address. */
    private @Nullable Address translated(Address reported) {
        Address[] result = new Address[1];
        UserCode.run(
                "the address translator",
                () -> result[0] = settings.addressTranslator().apply(reported));
        return result[0] != null && settings.isAllowed(result[0]) ? result[0] : null;
    }

    /** Adds the address if the client's cell responds there, and moves to it if it is the leader. */
    private Future<?> probe(Address address) {
        if (isDiscoveryOff || !probed.add(address)) {
            return Future.failedFuture("no probe is due");
        }
        ApiCall<?> call = CellApi.getCell().stale();
        return send(address, call)
                .expecting(response -> !isDiscoveryOff && verdict(response, call) == Verdict.DONE)
                .expecting(response -> endpoints.knows(address) || (members.contains(address) && isThisCell(response)))
                .onFailure(_ -> loop.after(PROBE_PAUSE_MS, () -> probed.remove(address)))
                .onSuccess(_ -> {
                    probed.remove(address);
                    endpoints.add(address);
                    if (prefers(address)) {
                        failover.leave(address, _ -> false);
                    }
                });
    }

    private boolean isThisCell(Response response) {
        SameCell cell = new SameCell();
        return list != null && cell.isStill(list) && cell.isStill(response);
    }

    private Future<Response> send(Address address, ApiCall<?> call) {
        // A probe must not wait for the connection that the membership poll occupies.
        boolean waits = call.operation().timing().waitMs() > 0;
        return failover.sendOnce(address, waits ? Lane.MEMBERS : Lane.CALL, call.operation());
    }

    private static Verdict verdict(Response response, ApiCall<?> call) {
        return response.verdict(call.operation().path());
    }
}
