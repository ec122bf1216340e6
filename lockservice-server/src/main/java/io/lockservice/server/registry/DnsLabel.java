package io.lockservice.server.registry;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.zip.CRC32;

/** The DNS names of services and their instances. */
public final class DnsLabel {
    /** The top-level domain of every cell's zone. */
    public static final String TOP = "ls";

    /** The label above the services in a cell's zone, as in {@code web.service.local.ls}. */
    public static final String SERVICE = "service";

    /** The label between a tag and its service, as in {@code blue.tag.web.service.local.ls}. */
    public static final String TAG = "tag";

    private static final int MAX_CHARS = 63;
    private static final int DIGITS = 8;

    private DnsLabel() {}

    /**
     * Whether {@code name} is a valid host label: 1 to 63 letters, digits, hyphens and underscores, with a letter or
     * digit first and last. RFC 1123 does not allow underscores, but Docker puts them into container names, and
     * resolvers accept them.
     */
    public static boolean is(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_CHARS
                && isLetterOrDigit(name.charAt(0))
                && isLetterOrDigit(name.charAt(name.length() - 1))
                && name.chars().allMatch(DnsLabel::isAllowed);
    }

    /**
     * The label of a service or an instance, in lower case. If {@code name} is not a valid label, one is made from it,
     * with a checksum that keeps {@code a.1} and {@code a:1} apart.
     */
    public static String of(String name) {
        String folded = fold(name);
        return is(name) ? folded : marked(folded, folded);
    }

    /** A label in lower case that also keeps {@code Web} and {@code web} apart. */
    public static String exact(String name) {
        return is(name) && name.equals(fold(name)) ? name : marked(fold(name), name);
    }

    /** A readable label made from {@code folded}, with a checksum of {@code all} at the end. */
    private static String marked(String folded, String all) {
        CRC32 checksum = new CRC32();
        checksum.update(all.getBytes(StandardCharsets.UTF_8));
        String readable = folded.replaceAll("[^a-z0-9]+", "-").replaceAll("^-", "");
        String begin = readable.substring(0, Math.min(readable.length(), MAX_CHARS - DIGITS - 1));
        String separator = begin.isEmpty() || begin.endsWith("-") ? "" : "-";
        return begin + separator + HexFormat.of().toHexDigits(checksum.getValue(), DIGITS);
    }

    /** A unique label for an instance whose ordinary label is not unique, such as {@code A} beside {@code a}. */
    public static String ofTwin(Registered twin) {
        ServiceInstance there = twin.instance();
        return marked(fold(twin.id()), there.address() + " " + there.port() + " " + twin.id());
    }

    /** The full DNS name of an instance, without a dot at the end. */
    public static String ofInstance(String cell, String service, String id) {
        return String.join(".", of(id), of(service), SERVICE, fold(cell), TOP);
    }

    /** The full DNS name of the instances with a tag, without a dot at the end. */
    public static String ofTag(String cell, String service, String tag) {
        return String.join(".", of(tag), TAG, of(service), SERVICE, fold(cell), TOP);
    }

    /** In lower case, because DNS ignores case. */
    public static String fold(String label) {
        return label.toLowerCase(Locale.ROOT);
    }

    private static boolean isAllowed(int character) {
        return isLetterOrDigit(character) || character == '-' || character == '_';
    }

    private static boolean isLetterOrDigit(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9');
    }
}
