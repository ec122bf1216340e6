package io.lockservice.client.engine;

import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one operation that have no outcome yet. Decides when a further one is due, and where it goes. Confined to the loop.
 *
 * <p>An attempt is <em>late</em> after a fraction of a second, and <em>overdue</em> after the attempt timeout. Neither ends it, because on a
 * slow line its successor would be just as slow. Both times begin after the wait at the cell and the time to send the body, and begin
 * again with each part of the answer.
 */
final class OpenAttempts {
    private static final long LATE_MS = 300;

    /** For each address that the client has. The fewer it has, the more likely several replicas stand behind one. */
    private static final long AGAIN_MS = 500;

    private static final long MOST_AGAIN_MS = 2_000;

    /** The speed of a thin line, for the time to send a body. The client cannot see how much of it has arrived. */
    private static final long BYTES_PER_MS = 8;

    /** A body gets at most this share of the timeout, because two replicas of five may be silent. */
    private static final int BODY_SHARE = 3;

    private static final int MOST_DOUBLINGS = 10;

    /**
     * The open attempts of a keep-alive at an address with several replicas. The oldest may be at one that hangs, so the others need time
     * for a slow answer.
     */
    private static final int MOST_KEEP_ALIVES = 5;

    private final Failover failover;
    private final Loop loop;
    private final Pace pace;
    private final boolean isKeepAlive;
    private final boolean isStale;
    private final long attemptMs;
    private final long waitMs;
    private final long bodyMs;
    private final List<Attempt> open = new ArrayList<>(1);
    private final Set<Address> askedInRound = new HashSet<>();
    private int rounds;

    /** One call to one replica. */
    final class Attempt {
        final Address address;
        final long sentNanos;
        final boolean isHedge;
        private final long servedBefore = pace.servedCalls();
        private final Promise<Void> end = Promise.promise();
        private volatile long dueNanos;
        private boolean isBlamed;

        private Attempt(Address address, long sentNanos, boolean isHedge) {
            this.address = address;
            this.sentNanos = sentNanos;
            this.isHedge = isHedge;
            this.dueNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs + bodyMs);
        }

        Push push(Consumer<Response> interim) {
            return new Push(interim, end.future(), () -> dueNanos = loop.nanoTime());
        }

        boolean isKeepAlive() {
            return isKeepAlive;
        }

        /** Then the cell is not slow, so the proxy has led the attempt before this one to a replica that hangs. */
        boolean wasQuickKeepAliveAtProxy() {
            return isKeepAliveAtProxy(address) && tookMs() < LATE_MS;
        }

        boolean isStale() {
            return isStale;
        }

        /** Whether the cell has served another call of this client since this attempt was sent. */
        boolean wereOthersServed() {
            return pace.servedCalls() > servedBefore;
        }

        /** How long the answer took beyond the wait at the cell; negative if it came sooner. */
        long tookMs() {
            return TimeUnit.NANOSECONDS.toMillis(loop.elapsedNanos() - sentNanos) - waitMs;
        }

        private long quietMs() {
            return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - dueNanos);
        }

        private void abandon() {
            end.tryFail(new CancellationException("the attempt was given up"));
        }
    }

    OpenAttempts(Failover failover, Operation operation) {
        this.failover = failover;
        this.loop = failover.loop();
        this.pace = failover.pace();
        this.isKeepAlive = operation.timing().lane() == Lane.KEEP_ALIVE;
        this.isStale = Call.isStale(operation.path());
        this.attemptMs = failover.attemptMs(operation);
        this.waitMs = operation.timing().waitMs();
        long bytes = operation.body() == null ? 0 : operation.body().length();
        this.bodyMs = Math.min(bytes / BYTES_PER_MS, failover.withinMs(operation) / BODY_SHARE);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    List<Address> addresses() {
        return open.stream().map(each -> each.address).toList();
    }

    /** Whether the latest attempt is at this replica. */
    boolean waitsFor(Address address) {
        return !open.isEmpty() && latest().address.equals(address);
    }

    Attempt latest() {
        return open.get(open.size() - 1);
    }

    /** The replicas that are not asked again yet, because an attempt there is open and recent. */
    Set<Address> taken() {
        Set<Address> taken = new HashSet<>();
        for (Attempt each : open) {
            if (each.quietMs() < againMs()) {
                taken.add(each.address);
            }
        }
        return taken;
    }

    /** Whether any replica may be asked now. */
    boolean canChoose() {
        return failover.endpoints().otherThan(taken()) != null;
    }

    /** The replica to ask next; null if all are taken. Each is asked once in a round. */
    @Nullable
    Address choose(long nowNanos, boolean isHedge) {
        Set<Address> taken = taken();
        Set<Address> passed = new HashSet<>(taken);
        passed.addAll(askedInRound);
        if (isHedge) {
            Set<Address> avoided = pace.awaited();
            avoided.addAll(passed);
            passed = failover.endpoints().otherThan(avoided) == null ? passed : avoided;
        }
        Endpoints.Choice choice = failover.endpoints().choose(nowNanos, passed);
        if (choice == null) {
            choice = failover.endpoints().choose(nowNanos, taken);
            if (choice == null) {
                return null;
            }
            askedInRound.clear();
            rounds++;
        }
        Address searched = failover.cell().choose(choice.address());
        return taken.contains(searched) ? choice.address() : searched;
    }

    /**
     * Makes room for an attempt at this replica, which usually keeps two: the oldest is the first to be answered on a slow line, and the
     * newest gets past a dead connection. Returns whether one was given up.
     */
    boolean makeRoom(Address address) {
        if (open.size() < 2) {
            return false;
        }
        List<Attempt> there =
                open.stream().filter(each -> each.address.equals(address)).toList();
        if (there.size() < (isKeepAliveAtProxy(address) ? MOST_KEEP_ALIVES : 2)) {
            return false;
        }
        open.remove(there.get(1));
        there.get(1).abandon();
        return true;
    }

    private boolean isKeepAliveAtProxy(Address address) {
        return isKeepAlive && !failover.isMember(address);
    }

    Attempt add(Address address, long sentNanos, boolean isHedge) {
        if (isHedge) {
            pace.hedgedAt(address);
        }
        Attempt attempt = new Attempt(address, sentNanos, isHedge);
        open.add(attempt);
        askedInRound.add(address);
        return attempt;
    }

    /** Returns false if the attempt was given up before. */
    boolean remove(Attempt attempt) {
        return open.remove(attempt);
    }

    /**
     * How long the replica may try to reach the leader. It grows with each round, because a slow cell may need longer. A keep-alive has no
     * time for rounds, and any answer renews its lease.
     */
    long cellMs() {
        return isKeepAlive ? Long.MAX_VALUE : attemptMs << Math.min(MOST_DOUBLINGS, rounds);
    }

    /** The time since the last sign of any attempt; negative while no answer is due. */
    long quietMs() {
        long least = Long.MAX_VALUE;
        for (Attempt each : open) {
            least = Math.min(least, each.quietMs());
        }
        return least;
    }

    long lateMs() {
        return Math.min(Math.max(LATE_MS, pace.slowMs()), patienceMs());
    }

    /** How long an attempt may be quiet at a replica that serves other calls. */
    long patienceMs() {
        return isKeepAlive ? Math.max(1, attemptMs / 2) : attemptMs;
    }

    /** How long an attempt is quiet before its address is asked again. */
    long againMs() {
        long usualMs = Math.min(MOST_AGAIN_MS, AGAIN_MS * failover.endpoints().size());
        return Math.min(Math.max(usualMs, pace.slowMs()), overdueMs());
    }

    /** Whether a further attempt at this address follows one that was late there, while no other call is served there either. */
    boolean meetsSilence(Address address, boolean isHedge) {
        // An attempt whose connection has not opened in time is no longer open.
        boolean wasLate =
                (isHedge && rounds > 0) || (!open.isEmpty() && addresses().contains(address));
        if (!wasLate) {
            return false;
        }
        return isKeepAliveAtProxy(address)
                ? !pace.hasLeader(address, lateMs(), loop.elapsedNanos())
                : !pace.isBusy(address, lateMs(), loop.elapsedNanos());
    }

    /** Keep-alives overlap on a slow line, so that the lease is renewed more often than once in a round trip. */
    long overdueMs() {
        return isKeepAlive ? attemptMs : Math.max(attemptMs, pace.slowMs());
    }

    /** Whether the latest attempt is late at a replica that serves no other calls either. */
    boolean seemsSilent() {
        boolean seemsSilent = quietMs() >= lateMs() && !pace.isBusy(latest().address, lateMs(), loop.elapsedNanos());
        if (seemsSilent) {
            pace.suspect(latest());
            failover.probeMembers();
        }
        return seemsSilent;
    }

    /** Counts each overdue attempt as one failure of its replica. */
    void blameOverdue() {
        for (Attempt each : List.copyOf(open)) {
            if (!each.isBlamed && each.quietMs() >= overdueMs()) {
                each.isBlamed = true;
                failover.blame(each.address, each.sentNanos);
            }
        }
    }

    /** Ends all attempts at their replicas. That costs their HTTP connections, so they usually run on after their operation. */
    void abandon() {
        List.copyOf(open).forEach(Attempt::abandon);
    }
}
