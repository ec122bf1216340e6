package io.lockservice.client.engine;

import io.lockservice.client.Backoff;
import io.lockservice.client.Loop;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.Records;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.SameCell;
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
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Learns the cell's members and its leader, and gives {@link Endpoints} those that this client can reach. Confined to the loop.
 *
 * <p>One request always waits for a change of the members, because an idle client could otherwise miss a whole replacement.
 *
 * <p>An address that the cell reports may be unreachable from here, or belong to another cell, as {@code 127.0.0.1} does. So no call goes
 * there until this cell has answered a probe there. The leader is probed at once, and the others only when a replica has failed or is late.
 *
 * <p>A cell with observers has far replicas, and only the order of the configured addresses tells which are near. So after each list the
 * client returns to the first of them that serves. At an observer it does not follow the leader. It never learns an observer's address.
 *
 * <p>Without discovery the client learns nothing, but returns in the same way. Otherwise restarts would gather a fleet at one replica.
 */
final class Members {
    /** A program that ends sooner sends no request for the members. */
    private static final long FIRST_LOOK_MS = 1_000;

    private static final long WAIT_MS = 20_000;

    /** An answer without news that comes sooner has not waited. A proxy may shorten the wait. */
    private static final long WAITED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long PROBE_PAUSE_MS = 1_000;
    private static final long RETURN_PAUSE_MS = 5_000;
    private static final int METHOD_NOT_ALLOWED = 405;

    private final Failover failover;
    private final Loop loop;
    private final Settings settings;
    private final Endpoints endpoints;
    private final Backoff pauses;
    private final Set<Address> probed = new HashSet<>();

    private Set<Address> members = Set.of();
    private @Nullable Response list;
    private volatile Set<String> data = Set.of();
    private String tag = "";
    private int looksInVain;
    private Loop.@Nullable Timer nextLook;
    private boolean isBegun;
    private boolean isOff;
    private boolean isClosed;
    private boolean isTls;
    private boolean isAtObserver;

    /** Null until the client opens a session or sees a change of leader. Until then it stays at the replica that it was given. */
    private @Nullable Address leader;

    Members(Failover failover, Settings settings, Random random) {
        this.failover = failover;
        this.loop = failover.loop();
        this.endpoints = failover.endpoints();
        this.settings = settings;
        this.pauses = new Backoff(FIRST_LOOK_MS, WAIT_MS, random);
        this.isOff = !settings.followLeader();
        this.isTls = settings.addresses().stream().anyMatch(Address::tls);
    }

    /** The client is in use. */
    void begin() {
        if (isBegun) {
            return;
        }
        isBegun = true;
        expectAddresses();
        if (!isOff) {
            lookAfter(FIRST_LOOK_MS);
        } else if (endpoints.size() > 1) {
            keepReturning();
        }
    }

    private void expectAddresses() {
        failover.transport()
                .expect(Stream.concat(settings.addresses().stream(), members.stream())
                        .toList());
    }

    /** Whether the cell lists this address, so that only one replica is behind it. */
    boolean contains(Address address) {
        return members.contains(address);
    }

    void close() {
        isOff = true;
        isClosed = true;
        if (nextLook != null) {
            nextLook.cancel();
        }
    }

    /** The reply to a new session has named the leader. */
    void sawLeader(Address reported) {
        isTls = reported.tls();
        Address address = isOff ? null : translated(reported);
        if (address != null && !address.equals(leader)) {
            leader = address;
            if (endpoints.knows(address)) {
                followLeader();
            } else {
                askWhoLeads();
            }
        }
    }

    /** A replica has failed or is late, so the client may soon need the members that it has not used yet. */
    void probeAll() {
        members.forEach(this::probe);
    }

    void askWhoLeads() {
        if (!isOff && !isAtObserver) {
            failover.start(CellApi.getCell().operation())
                    .future()
                    .onSuccess(answered -> learn(answered.response(), true));
        }
    }

    private void lookAfter(long delayMs) {
        nextLook = loop.after(delayMs, () -> look(new HashSet<>()));
    }

    /** Goes round the replicas by itself: the failures of this request are not the program's, and do not appear in its log or metrics. */
    private void look(Set<Address> asked) {
        Address address = endpoints.best(asked);
        asked.add(address);
        long sentNanos = loop.elapsedNanos();
        ApiCall<?> call = CellApi.listReplicas(tag, WAIT_MS);
        send(address, call)
                // A cell before version 8 cannot wait, so the pauses decide how often it is asked.
                .compose(response -> response.status() == METHOD_NOT_ALLOWED
                        ? send(address, CellApi.getCell())
                        : Future.succeededFuture(response))
                .onComplete((response, failure) -> {
                    if (isOff) {
                        return;
                    }
                    Verdict verdict = response == null ? Verdict.NOT_THE_CELL : verdict(response, call);
                    if (response != null && verdict == Verdict.DONE) {
                        String before = tag;
                        endpoints.succeeded(address);
                        CellApi.Members reply = read(response);
                        tag = reply.tag();
                        learn(response, leader != null);
                        List<Address> preferred = reply.observerCount() > 0 ? settings.addresses() : List.of();
                        returnTo(preferred.iterator(), address, reply.observer());
                        boolean isInVain = tag.equals(before) && loop.elapsedNanos() - sentNanos < WAITED_NANOS;
                        looksInVain = isInVain ? looksInVain + 1 : 0;
                        lookAfter(pauses.delayMs(looksInVain));
                        return;
                    }
                    boolean hasFailed = verdict == Verdict.NOT_THE_CELL || verdict == Verdict.UNCERTAIN;
                    if (hasFailed) {
                        failover.blame(address, sentNanos);
                    }
                    if (hasFailed && endpoints.hasOtherThan(asked)) {
                        nextLook = loop.after(
                                asked.size() == 1 ? failover.retries().spreadMs() : 0, () -> look(asked));
                    } else {
                        lookAfter(pauses.delayMs(++looksInVain));
                    }
                });
    }

    /** Sends nothing while the client is at its first address. */
    private void keepReturning() {
        nextLook = loop.after(RETURN_PAUSE_MS, () -> {
            keepReturning();
            returnTo(endpoints.beforeCurrent().iterator(), endpoints.best(Set.of()), false);
        });
    }

    /** Moves to the first address of {@code rest} that serves. If {@code here} is among them, it has just served. */
    private void returnTo(Iterator<Address> rest, Address here, boolean isObserverHere) {
        Address first = rest.hasNext() ? rest.next() : null;
        // One voter is as good as another, and a move costs connections.
        if (first == null || (members.contains(first) && members.contains(here))) {
            settle(false);
        } else if (first.equals(here)) {
            failover.leave(first, waiting -> false);
            settle(isObserverHere);
        } else if (!isClosed) {
            ApiCall<?> call = CellApi.listReplicas("", 0);
            send(first, call).onComplete((response, failure) -> {
                if (response != null && verdict(response, call) == Verdict.DONE) {
                    failover.leave(first, waiting -> false);
                    settle(read(response).observer());
                } else {
                    returnTo(rest, here, isObserverHere);
                }
            });
        }
    }

    private void settle(boolean atObserver) {
        if (isAtObserver != atObserver) {
            isAtObserver = atObserver;
            followLeader();
        }
    }

    private void followLeader() {
        Address preferred = isAtObserver ? null : leader;
        endpoints.leader(preferred);
        if (preferred != null) {
            probe(preferred);
        }
    }

    private static CellApi.Members read(Response response) {
        return Records.read(response.json(), CellApi.Members.class);
    }

    /** Reads the status of the cell, or the list of the replicas, which has some of its fields. */
    private void learn(Response response, boolean followsLeader) {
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
        learnData(SameCell.dataIn(response));
        members = all;
        expectAddresses();
        endpoints.keepOnly(all);
        Address leading = byId.get(reply.leader());
        if (followsLeader && leading != null) {
            leader = leading;
            followLeader();
        }
    }

    private void learnData(Set<String> now) {
        if (!data.containsAll(now)) {
            Set<String> all = new HashSet<>(now);
            if (!Collections.disjoint(data, now)) {
                all.addAll(data);
            }
            data = Set.copyOf(all);
        }
    }

    /** The ids of the data of the members, also of former ones. Any thread. */
    Set<String> data() {
        return data;
    }

    /** All replicas have TLS or none, but their list does not tell. */
    private Address reported(CellApi.Member member) {
        List<Address> configured = settings.addresses();
        Address secure = new Address(member.host(), member.http(), true);
        Address plain = new Address(member.host(), member.http(), false);
        return configured.contains(secure) || (isTls && !configured.contains(plain)) ? secure : plain;
    }

    /** Null if the client must not use the address. */
    private @Nullable Address translated(Address reported) {
        Address[] result = new Address[1];
        UserCode.run(
                "the address translator",
                () -> result[0] = settings.addressTranslator().apply(reported));
        return result[0] != null && settings.isAllowed(result[0]) ? result[0] : null;
    }

    private void probe(Address address) {
        if (isOff || endpoints.knows(address) || !probed.add(address)) {
            return;
        }
        ApiCall<?> call = CellApi.getCell().stale();
        send(address, call).onComplete((response, failure) -> {
            if (isOff) {
                return;
            }
            if (response == null || verdict(response, call) != Verdict.DONE || !isThisCell(response)) {
                loop.after(PROBE_PAUSE_MS, () -> probed.remove(address));
                return;
            }
            probed.remove(address);
            if (members.contains(address)) {
                endpoints.add(address);
                if (address.equals(leader)) {
                    followLeader();
                }
            }
        });
    }

    private boolean isThisCell(Response response) {
        SameCell cell = new SameCell();
        return list != null && cell.isStill(list) && cell.isStill(response);
    }

    private Future<Response> send(Address address, ApiCall<?> call) {
        // A probe must not wait for the connection that the request for the members holds.
        boolean waits = call.operation().timing().waitMs() > 0;
        return failover.sendOnce(address, waits ? Lane.MEMBERS : Lane.CALL, call.operation());
    }

    private static Verdict verdict(Response response, ApiCall<?> call) {
        return response.verdict(call.operation().path());
    }
}
