package io.lockservice.server.admission;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.FairQueue;
import io.lockservice.share.Tenant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides the memory and the time for large replies among the clients of all ports. A request needs a {@link Claim} before it sends one. It
 * keeps no reply while it waits, and reads again at its turn. So the queue adds almost nothing to the memory of the open requests.
 *
 * <p>While a request waits, the queue disconnects clients that have stopped reading, and gives the freed memory to the newest requests
 * first. Anonymous clients that never read therefore delay the large replies of others by about {@link #STALL_TICKS} ticks. A principal
 * that never reads fills only its own share.
 *
 * <p>Threading: the replica's event loop.
 */
public final class ReplyQueue {
    /** A smaller reply never waits for memory. */
    public static final int SMALL_BYTES = 4 << 10;

    /** Ports write a reply in parts of this length. A write reports only its end, so a longer one would hide a slow client's progress. */
    public static final int PART_BYTES = 64 << 10;

    /** After this much, the sockets get a turn, and with them the heartbeats and keep-alives. */
    static final int TURN_BYTES = 1 << 20;

    /** A connection gets several replies at a time only up to this sum. */
    static final int CONNECTION_BYTES = 512 << 10;

    /** How long a client may take nothing while others need its memory. Ticks leave out the time in which the replica itself stalls. */
    static final int STALL_TICKS = 20;

    private static final long TICK_MS = 100;

    /** The event loop of the requests. */
    public interface Loop {
        /** Runs {@code task} after the delay, which may be 0, once the sockets have tried their writes. */
        void afterWrites(long delayMs, Runnable task);
    }

    private final FairLimiter room;
    private final Consumer<Tenant> report;
    private final FairQueue<Claim> waiting = new FairQueue<>();
    private final Set<Claim> reservations = new LinkedHashSet<>();

    /** The clients with unsent bytes. The first has taken nothing for longest. */
    private final Set<Reader> behind = new LinkedHashSet<>();

    /** A reply may be larger than any share. So one client at a time counts with at most half of the limit. */
    private @Nullable Reader oversized;

    private long bytesInTurn;
    private long lastTicket;
    private long ticks;
    private long newestFirstUntilTick;
    private boolean isTurnPlanned;
    private boolean isTicking;

    /** The loop of the last claim. Nothing needs one before the first. */
    private @Nullable Loop loop;

    /** {@code report} gets the tenants that wait for memory or are cut off. */
    ReplyQueue(FairLimiter room, Consumer<Tenant> report) {
        this.room = room;
        this.report = report;
    }

    Reader reader(Tenant tenant) {
        return new Reader(tenant);
    }

    private long half() {
        return room.limit() / 2;
    }

    private void planTurn() {
        if (loop != null && !isTurnPlanned && (!waiting.isEmpty() || bytesInTurn >= TURN_BYTES / 4)) {
            isTurnPlanned = true;
            loop.afterWrites(0, this::serve);
        }
    }

    private void serve() {
        isTurnPlanned = false;
        bytesInTurn = 0;
        List<Claim> claims = waiting.items();
        if (ticks < newestFirstUntilTick) {
            // Those who came with a stalled client may not read either, and would block the memory one after the other.
            claims.sort(Comparator.comparingLong(claim -> -claim.reader.ticket));
        }
        // Smaller replies must not pass a large one of the same connection or tenant for ever.
        Set<Reader> fullReaders = new HashSet<>();
        Set<Tenant> fullTenants = new HashSet<>();
        for (int i = 0; i < claims.size() && bytesInTurn < TURN_BYTES; i++) {
            Claim claim = claims.get(i);
            if (claim.bytes < SMALL_BYTES) {
                claim.resume();
            } else if (fullReaders.contains(claim.reader) || !claim.fitsConnection() || claim.isSecondOversized()) {
                fullReaders.add(claim.reader);
            } else if (fullTenants.contains(claim.reader.tenant) || !claim.fitsShare()) {
                fullTenants.add(claim.reader.tenant);
            } else {
                claim.resume();
            }
        }
    }

    private void planTick() {
        if (loop != null && !isTicking && (!waiting.isEmpty() || room.used() > 0)) {
            isTicking = true;
            loop.afterWrites(TICK_MS, this::tick);
        }
    }

    private void tick() {
        isTicking = false;
        long stalledAt = ++ticks - STALL_TICKS;
        planTick();
        // A request that waits for a leader must not keep room from those that need none.
        reservations.stream()
                .filter(each -> each.grantTick < stalledAt)
                .toList()
                .forEach(Claim::unreserve);
        waiting.items().stream()
                .filter(each -> each.fitsConnection() && !each.fits())
                .map(each -> each.reader.tenant)
                .min(Comparator.comparingLong(this::usedByPrincipal))
                .ifPresent(needy -> {
                    report.accept(needy);
                    // A principal that has filled its own share must not disconnect those who use less.
                    behind.stream()
                            .filter(each -> each.progressTick < stalledAt && each.unsent >= SMALL_BYTES)
                            .filter(each ->
                                    each.equals(oversized) || room.usedBy(each.tenant) >= usedByPrincipal(needy))
                            .toList()
                            .forEach(Reader::cutOff);
                });
    }

    private long usedByPrincipal(Tenant tenant) {
        return tenant.kind() == Tenant.Kind.PRINCIPAL ? room.usedBy(tenant) : 0;
    }

    /** The right to send one reply. It can be used again after {@link #release}. */
    public final class Claim {
        private final Reader reader;
        private final Runnable onTurn;
        private FairQueue<Claim>.@Nullable Turn place;
        private long bytes;
        private long grantTick;
        private boolean hasHadTurn;

        private Claim(Reader reader, Runnable onTurn) {
            this.reader = reader;
            this.onTurn = onTurn;
        }

        /** Reserves room for a reply of about this length, or else joins the queue and returns false. Call it again with the exact length. */
        public boolean take(long length) {
            boolean isSmall = length < SMALL_BYTES;
            if (hasHadTurn && (isSmall || (reservations.contains(this) && length <= bytes + bytes / 4))) {
                return true;
            }
            boolean isNext = (hasHadTurn && bytes >= SMALL_BYTES)
                    || (bytesInTurn < TURN_BYTES && (isSmall || waiting.isEmpty()));
            release();
            // Even the shortest reply costs a write to a socket.
            bytes = Math.max(length, SMALL_BYTES / 4);
            if (isNext && fits()) {
                grant();
                return true;
            }
            // A tenant's small replies have a line of their own, so that they pass its large ones.
            Tenant line = isSmall ? new Tenant(reader.tenant.kind(), reader.tenant.name() + "\n") : reader.tenant;
            place = waiting.add(line, bytes, this);
            reader.ticket = reader.ticket == 0 ? ++lastTicket : reader.ticket;
            planTurn();
            planTick();
            return false;
        }

        /** Whether this claim is in the queue. */
        public boolean isWaiting() {
            return place != null;
        }

        /** Leaves the queue, or gives back the room. Call it just before the reply is sent, which then counts by itself. */
        public void release() {
            hasHadTurn = false;
            unreserve();
            if (place != null) {
                place.leave();
                place = null;
                planTurn();
            }
        }

        private boolean fits() {
            return bytes < SMALL_BYTES || (fitsConnection() && !isSecondOversized() && fitsShare());
        }

        private boolean fitsConnection() {
            return reader.bytes <= PART_BYTES || reader.bytes + bytes <= CONNECTION_BYTES;
        }

        private boolean isSecondOversized() {
            return bytes > half() && oversized != null;
        }

        /** A tenant's first reply needs only some free room. A large one would otherwise never fit between the small ones of others. */
        private boolean fitsShare() {
            Tenant tenant = reader.tenant;
            long reserve = tenant.kind() == Tenant.Kind.OPERATOR ? FairLimiter.reserveOf(room.limit()) : 0;
            long free = room.limit() + reserve - room.used();
            long own = room.usedBy(tenant);
            long uncounted = oversized != null && oversized.tenant.equals(tenant) ? oversized.bytes - half() : 0;
            long more = uncounted + Math.min(bytes, half());
            return own < SMALL_BYTES ? free > 0 : more + FairLimiter.leftBy(own + more) <= free;
        }

        private void resume() {
            if (place != null) {
                place.serve();
                place = null;
                grant();
                onTurn.run();
            }
        }

        private void grant() {
            hasHadTurn = true;
            reader.ticket = 0;
            bytesInTurn += bytes;
            if (bytes >= SMALL_BYTES) {
                grantTick = ticks;
                reservations.add(this);
                reader.count(bytes);
                planTick();
            }
            planTurn();
        }

        private void unreserve() {
            if (bytes >= SMALL_BYTES && reservations.remove(this)) {
                reader.count(-bytes);
                planTurn();
            }
        }
    }

    /** The replies of one connection. */
    public final class Reader {
        private final Tenant tenant;
        private final FairLimiter.Part share;
        private Runnable close = () -> {};

        /** The reserved and the unsent bytes. */
        private long bytes;

        private long unsent;
        private long progressTick;
        private boolean isGone;

        /** Orders the connections by when they began to wait. A timeout does not renew it. 0 after a turn. */
        private long ticket;

        private Reader(Tenant tenant) {
            this.tenant = tenant;
            this.share = room.part(tenant);
        }

        /** Sets the action that closes the connection and drops its replies. */
        public void onCutOff(Runnable action) {
            close = action;
        }

        /** An empty claim. {@code onTurn} runs when it has waited and got its room, and must not throw. */
        public Claim claim(Loop ofRequests, Runnable onTurn) {
            loop = ofRequests;
            return new Claim(this, onTurn);
        }

        /**
         * Counts bytes that the port has written. Outcomes of writes and notifications cannot wait for a claim. If they take the memory
         * to twice its limit, the slowest clients are cut off at once, which may include this one.
         */
        public void waits(long more) {
            if (isGone) {
                return;
            }
            unsent += more;
            count(more);
            if (behind.add(this)) {
                progressTick = ticks;
            }
            // The last client stays. Other limits keep it from asking for more.
            while (room.used() > 2 * room.limit() && behind.size() > 1) {
                behind.iterator().next().cutOff();
            }
        }

        /** The client has taken something, which frees this many bytes, or none yet. */
        public void sent(long fewer) {
            if (isGone) {
                return;
            }
            unsent -= fewer;
            count(-fewer);
            progressTick = ticks;
            behind.remove(this);
            if (unsent > 0) {
                behind.add(this);
            }
            if (fewer > 0) {
                planTurn();
            }
        }

        /** The connection is closed, so nothing waits any more. */
        public void gone() {
            sent(unsent);
            isGone = true;
        }

        private void cutOff() {
            newestFirstUntilTick = ticks + STALL_TICKS;
            gone();
            report.accept(tenant);
            close.run();
        }

        private void count(long change) {
            bytes += change;
            if (oversized == null || oversized.equals(this)) {
                oversized = bytes > half() ? this : null;
            }
            share.force((equals(oversized) ? half() : bytes) - share.amount());
        }
    }
}
