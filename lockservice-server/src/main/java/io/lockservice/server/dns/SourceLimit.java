package io.lockservice.server.dns;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Limits the UDP replies for each network, because the sender of a datagram can be forged. A network is a /24 of IPv4
 * or a /56 of IPv6. It gets a number of complete replies per second, and then a number of truncated ones. Loopback
 * addresses have no limit, because only this machine can send from them. The table has a fixed size, so networks with
 * the same hash share a limit. The hash is secret, so that nobody can choose a network that shares the limit of
 * another.
 *
 * <p>Threading: one event loop.
 */
final class SourceLimit {
    /** The kind of reply that a sender may get. */
    enum Allowance {
        WHOLE,
        SHORT,
        NONE
    }

    private static final int PLACES = 1 << 14;
    private static final int IPV4_NETWORK_BYTES = 3;
    private static final int IPV6_NETWORK_BYTES = 7;
    private static final int IPV4_BYTES = 4;
    private static final int LOOPBACK_NETWORK = 127;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long MIX = 0x9E3779B97F4A7C15L;
    private static final int HIGH_BITS = 32;

    private final long secret;
    private final long startNanos;
    private final Rate whole;
    private final Rate cut;

    /**
     * Creates the limits.
     *
     * @param secret the seed of the hash that assigns networks to table entries
     */
    SourceLimit(DnsSettings.Limits limits, long secret, long nowNanos) {
        this.secret = secret;
        this.startNanos = nowNanos;
        this.whole = new Rate(limits.repliesPerSecond());
        this.cut = new Rate(limits.shortRepliesPerSecond());
    }

    /** Registers a query and returns which reply its sender may get. */
    Allowance take(String address, long nowNanos) {
        byte[] known = bytes(address);
        if (isThisMachine(known)) {
            return Allowance.WHOLE;
        }
        int place = place(known);
        if (whole.take(place, nowNanos - startNanos)) {
            return Allowance.WHOLE;
        }
        return cut.take(place, nowNanos - startNanos) ? Allowance.SHORT : Allowance.NONE;
    }

    /** Counts further complete replies for a sender that has just got one. */
    void takeMore(String address, int replies) {
        if (replies > 0 && !isThisMachine(bytes(address))) {
            whole.nextNanos[place(bytes(address))] += replies * whole.everyNanos;
        }
    }

    private static byte[] bytes(String address) {
        byte @Nullable [] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null ? address.getBytes(StandardCharsets.UTF_8) : bytes;
    }

    private static boolean isThisMachine(byte[] address) {
        if (address.length == IPV4_BYTES) {
            return address[0] == LOOPBACK_NETWORK;
        }
        int sum = 0;
        for (byte each : address) {
            sum += each & 0xFF;
        }
        return sum == 1 && address[address.length - 1] == 1;
    }

    private int place(byte[] address) {
        int network = address.length == IPV4_BYTES ? IPV4_NETWORK_BYTES : Math.min(IPV6_NETWORK_BYTES, address.length);
        long hash = secret ^ address.length;
        for (int i = 0; i < network; i++) {
            hash = (hash ^ (address[i] & 0xFF)) * MIX;
            hash ^= hash >>> HIGH_BITS;
        }
        return (int) (hash & (PLACES - 1));
    }

    /** A limit per second for each table entry. Up to a second's worth may be used at once. */
    private static final class Rate {
        private final long everyNanos;
        private final long[] nextNanos = new long[PLACES];

        Rate(int perSecond) {
            everyNanos = (NANOS_PER_SECOND + perSecond - 1) / perSecond;
        }

        /** Reserves the time of the next reply. Returns false if that time is a second or more ahead. */
        boolean take(int place, long nowNanos) {
            long next = Math.max(nextNanos[place], nowNanos);
            if (next - nowNanos >= NANOS_PER_SECOND) {
                return false;
            }
            nextNanos[place] = next + everyNanos;
            return true;
        }
    }
}
