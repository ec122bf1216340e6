package io.lockservice.server.bus;

import io.lockservice.log.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The possible addresses of a peer. After a peer has moved, the log, the configuration file and the peer itself may or
 * may not have its new address. So all of them are tried in rotation until something is received from the peer. Not
 * thread-safe.
 */
final class PeerAddresses {
    /** How long one address is tried while nothing is received from the peer. */
    static final long TRY_MS = 2_000;

    /**
     * When to try an address again that the peer reported and that did not work. Doubles each time: if another address
     * works, such an attempt can cost the leader its lease.
     */
    static final long AGAIN_MS = 10_000;

    /** The network address of a replica's bus. */
    record Address(String host, int bus) {}

    private final Address listed;
    private @Nullable Address logged;
    private @Nullable Address told;
    private long toldTriedMs;
    private long againMs = AGAIN_MS;
    private Address current;
    private long sinceMs;

    /** Starts with the address in the configuration file. */
    PeerAddresses(Address listed, long nowMs) {
        this.listed = listed;
        this.current = listed;
        this.sinceMs = nowMs;
    }

    /** The address to connect to. */
    Address current() {
        return current;
    }

    /**
     * Whether {@code address} is a local name such as localhost, although the peer is on another machine. Here it would
     * refer to this machine. If another process listens there, no write fails, but the peer gets nothing.
     */
    private boolean isOnThisMachineByMistake(Address address) {
        return Member.isLocal(address.host()) && !Member.isLocal(listed.host());
    }

    /** The log contains {@code address} for this peer. */
    void logged(Address address, long nowMs) {
        if (!address.equals(logged) && !isOnThisMachineByMistake(address)) {
            logged = address;
            go(address, nowMs);
        }
    }

    /** The peer reported {@code address} itself. */
    void told(Address address, long nowMs) {
        if (isOnThisMachineByMistake(address)) {
            return;
        }
        boolean isNews = !address.equals(told);
        told = address;
        if (!address.equals(current) && (isNews || nowMs - toldTriedMs >= againMs)) {
            againMs = isNews ? AGAIN_MS : 2 * againMs;
            toldTriedMs = nowMs;
            go(address, nowMs);
        }
    }

    /**
     * Switches to the next address if nothing was received for too long.
     *
     * @param heardMs when something was last received from the peer, negative for never
     */
    void tick(long heardMs, long nowMs) {
        if (nowMs - Math.max(heardMs, sinceMs) >= TRY_MS) {
            next(nowMs);
        }
    }

    /** Switches to the next address after a failed write. */
    void failed(long nowMs) {
        next(nowMs);
    }

    private void next(long nowMs) {
        List<Address> all = new ArrayList<>();
        for (@Nullable Address each : new @Nullable Address[] {told, logged, listed}) {
            if (each != null && !all.contains(each)) {
                all.add(each);
            }
        }
        go(all.get((all.indexOf(current) + 1) % all.size()), nowMs);
    }

    private void go(Address address, long nowMs) {
        current = address;
        sinceMs = nowMs;
    }
}
