package io.lockservice.api;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the trace that a request belongs to (W3C Trace Context). The id appears in logs, error replies and locks, so that callers can
 * look up the trace in their tracing tool. It is 128 bits long and never zero.
 *
 * @param high the first 64 bits
 * @param low the other 64 bits
 */
public record TraceId(long high, long low) {
    /** The header that carries the trace of a request. */
    public static final String HEADER = "traceparent";

    private static final Pattern TRACEPARENT =
            Pattern.compile("(?!ff)[0-9a-f]{2}-([0-9a-f]{32})-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

    private static final Pattern HEX_ID = Pattern.compile("(?!0{32})[0-9a-f]{32}");

    private static final int DIGITS_PER_LONG = 16;

    /** Returns the trace id in a {@code traceparent} header, or null if the header is not valid. */
    public static @Nullable TraceId ofTraceparent(String header) {
        Matcher parts = TRACEPARENT.matcher(header);
        // Version 00 of the header has exactly four fields. Later versions may append more.
        boolean isValid = parts.matches() && (parts.group(2) == null || !header.startsWith("00"));
        return isValid ? parse(parts.group(1)) : null;
    }

    /** Parses the text form. Returns null if {@code text} is not the id of a trace. */
    public static @Nullable TraceId parse(String text) {
        return HEX_ID.matcher(text).matches()
                ? new TraceId(
                        HexFormat.fromHexDigitsToLong(text, 0, DIGITS_PER_LONG),
                        HexFormat.fromHexDigitsToLong(text, DIGITS_PER_LONG, text.length()))
                : null;
    }

    /** The 32 hexadecimal digits that tracing tools show. */
    @Override
    public String toString() {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(high) + hex.toHexDigits(low);
    }
}
