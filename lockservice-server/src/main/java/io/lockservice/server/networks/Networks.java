package io.lockservice.server.networks;

import io.lockservice.text.HostAddress;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** IP networks. Immutable. */
public record Networks(List<Network> all) {
    /** No address. */
    public static final Networks NONE = of(List.of());

    /** The addresses of this machine that other machines cannot reach. */
    public static final Networks LOOPBACK = of(List.of("127.0.0.0/8", "::1"));

    /**
     * One network.
     *
     * @param bytes the length of its addresses: 4 or 16
     * @param hostBits how many of their last bits may have any value
     */
    record Network(BigInteger first, int bytes, int hostBits) {
        boolean contains(byte[] address) {
            return address.length == bytes
                    && new BigInteger(1, address).xor(first).bitLength() <= hostBits;
        }
    }

    /**
     * Parses networks such as {@code 10.1.0.0/16}, and single addresses.
     *
     * @throws IllegalArgumentException with what is wrong and what to write
     */
    public static Networks of(List<String> texts) {
        return new Networks(
                texts.stream().map(String::strip).map(Networks::parse).toList());
    }

    private static Network parse(String text) {
        String[] parts = text.split("/", 2);
        InetAddress address = literal(parts[0]);
        if (address == null || (parts.length == 2 && !parts[1].matches("[0-9]{1,3}"))) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a network; write it such as 10.1.0.0/16 or 2001:db8::/32");
        }
        byte[] bytes = address.getAddress();
        int bits = Byte.SIZE * bytes.length;
        int hostBits = parts.length == 2 ? bits - Integer.parseInt(parts[1]) : 0;
        if (hostBits < 0) {
            throw new IllegalArgumentException("'" + text + "' has too long a prefix; give at most /" + bits);
        }
        BigInteger first = new BigInteger(1, bytes);
        if (first.signum() != 0 && first.getLowestSetBit() < hostBits) {
            throw new IllegalArgumentException("'" + text
                    + "' is an address within a network; write the network's first address, or leave out the prefix");
        }
        return new Network(first, bytes.length, hostBits);
    }

    /** The IP address that {@code text} is, or null if it is something else, such as a host name. Never asks DNS. */
    public static @Nullable InetAddress literal(String text) {
        return HostAddress.isIp(text) ? NetUtil.createInetAddressFromIpAddressString(text) : null;
    }

    /** Whether there is no network. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether a network has this address. The address 0.0.0.0 is in none, because a connection to it would go to this machine. */
    public boolean contains(InetAddress address) {
        return !address.isAnyLocalAddress() && all.stream().anyMatch(each -> each.contains(address.getAddress()));
    }
}
