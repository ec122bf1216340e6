package io.lockservice.text;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the IP address or host name at which other machines reach a program. */
public final class HostAddress {
    private static final int MAX_CHARS = 253;

    /** Enough to recognize other mistakes. The patterns below need much stack for a long text. */
    private static final int MAX_TEXT_CHARS = 1_000;

    private static final int IPV4_PARTS = 4;
    private static final int IPV6_GROUPS = 8;
    private static final int MAX_BYTE = 255;

    /** Letters, digits and hyphens, and also underscores, which Docker's container names have. */
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9])?");

    /** Programs interpret a host whose last label is a number, in any notation, as an IPv4 address. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+|0[xX][0-9a-fA-F]*");

    private static final Pattern OCTAL = Pattern.compile("(?:[0-9]+\\.)*0[0-9]+(?:\\.[0-9]+)*");
    private static final Pattern GROUP = Pattern.compile("[0-9a-fA-F]{1,4}");
    private static final Pattern WITH_PORT = Pattern.compile("[^:]+:[0-9]+|\\[.*]:[0-9]+");
    private static final Pattern ALL_ADDRESSES = Pattern.compile("0\\.0\\.0\\.0|[0:]+|(?i)::ffff:0\\.0\\.0\\.0");

    private HostAddress() {}

    /**
     * What is wrong with {@code text} and what to write instead, or null if other machines can reach a program there.
     */
    public static @Nullable String problem(String text) {
        String cause = cause(text);
        return cause == null ? null : "'" + text + "' " + cause;
    }

    /** Whether {@code text} is an IPv4 or IPv6 address, without brackets. */
    public static boolean isIp(String text) {
        return isIpv4(text) || isIpv6(text);
    }

    private static @Nullable String cause(String text) {
        if (text.length() > MAX_TEXT_CHARS) {
            return "is too long; write an IP address or a host name";
        }
        if (text.indexOf("://") >= 0) {
            return "is a URL; write only its host";
        }
        if (WITH_PORT.matcher(text).matches()) {
            return "has a port, which is a separate value; write only the host";
        }
        if (text.startsWith("[") && text.endsWith("]")) {
            return "has brackets, which only URLs need; write " + text.substring(1, text.length() - 1);
        }
        if (text.indexOf('%') >= 0) {
            return "has a zone, which is valid on one machine only; write an address that other machines can reach";
        }
        if (isIp(text)) {
            return ALL_ADDRESSES.matcher(text).matches()
                    ? "is where a server listens on all addresses; write the one that other machines can reach"
                    : null;
        }
        if (OCTAL.matcher(text).matches()) {
            return "has a number that begins with 0, which some programs read as octal; remove the 0";
        }
        if (text.chars().anyMatch(c -> c > '~') && text.indexOf(' ') < 0) {
            return "is not ASCII; write the host as it is in DNS, such as xn--bcher-kva.example";
        }
        return isHostName(text)
                ? null
                : "is neither an IP address nor a host name; write it such as 10.1.2.3, 2001:db8::1 or host.example";
    }

    private static boolean isHostName(String text) {
        String name = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
        List<String> labels = List.of(name.split("\\.", -1));
        return name.length() <= MAX_CHARS
                && labels.stream().allMatch(label -> LABEL.matcher(label).matches())
                && !NUMBER.matcher(labels.getLast()).matches();
    }

    private static boolean isIpv4(String text) {
        String[] parts = text.split("\\.", -1);
        return parts.length == IPV4_PARTS
                && Arrays.stream(parts)
                        .allMatch(part -> part.matches("0|[1-9][0-9]{0,2}") && Integer.parseInt(part) <= MAX_BYTE);
    }

    private static boolean isIpv6(String text) {
        int last = text.lastIndexOf(':');
        if (last < 0) {
            return false;
        }
        // The last two groups may be written as an IPv4 address.
        String groups = isIpv4(text.substring(last + 1)) ? text.substring(0, last + 1) + "0:0" : text;
        int gap = groups.indexOf("::");
        if (gap < 0) {
            return count(groups) == IPV6_GROUPS;
        }
        int before = count(groups.substring(0, gap));
        int behind = count(groups.substring(gap + 2));
        return before >= 0 && behind >= 0 && before + behind < IPV6_GROUPS;
    }

    /** The number of groups in a part of an IPv6 address without {@code ::}, or -1 if the part is invalid. */
    private static int count(String groups) {
        if (groups.isEmpty()) {
            return 0;
        }
        String[] each = groups.split(":", -1);
        return Arrays.stream(each).allMatch(group -> GROUP.matcher(group).matches()) ? each.length : -1;
    }
}
