package io.lockservice.server.zookeeper.auth;

import io.netty.util.NetUtil;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The first and the last address of a network, as hexadecimal digits. So they compare as texts, and IPv4 never matches IPv6. */
record IpRange(String first, String last) {
    /** ZooKeeper takes neither a zone nor dots in an IPv6 address. */
    private static final Pattern NETWORK = Pattern.compile("([0-9.]{7,15}|[0-9a-fA-F:]{2,39})(?:/([0-9]{1,3}))?");

    /** Parses an address or a network, such as {@code 10.1.2.3/16}, whose last bits may be anything. Null if it is neither. */
    static @Nullable IpRange of(String text) {
        Matcher parts = NETWORK.matcher(text);
        byte[] first = parts.matches() ? NetUtil.createByteArrayFromIpAddressString(parts.group(1)) : null;
        if (first == null) {
            return null;
        }
        int bits = Byte.SIZE * first.length;
        int prefix = parts.group(2) == null ? bits : Integer.parseInt(parts.group(2));
        if (prefix > bits) {
            return null;
        }
        byte[] last = first.clone();
        for (int bit = prefix; bit < bits; bit++) {
            int mask = 0x80 >> (bit % Byte.SIZE);
            first[bit / Byte.SIZE] &= (byte) ~mask;
            last[bit / Byte.SIZE] |= (byte) mask;
        }
        return new IpRange(HexFormat.of().formatHex(first), HexFormat.of().formatHex(last));
    }
}
