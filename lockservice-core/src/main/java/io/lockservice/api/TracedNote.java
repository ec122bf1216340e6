package io.lockservice.api;

import org.jspecify.annotations.Nullable;

/**
 * The note of a lock request, with the trace that the request belongs to. Replicas store and send both as one text, so that older replicas,
 * which have no field for the trace, can still read it.
 *
 * @param note what the client wrote; may be empty
 * @param trace the trace, or null if there is none
 */
public record TracedNote(String note, @Nullable TraceId trace) {
    private static final char TRACE_SEPARATOR = '\u001f';
    private static final int TRACE_CHARS = 32;

    /** Parses the stored text, as {@link #toString} writes it, into the note and the trace id. */
    public static TracedNote parse(String text) {
        int end = text.length() - TRACE_CHARS - 1;
        TraceId trace = end >= 0 && text.charAt(end) == TRACE_SEPARATOR ? TraceId.parse(text.substring(end + 1)) : null;
        return trace == null ? new TracedNote(text, null) : new TracedNote(text.substring(0, end), trace);
    }

    /** The text that replicas store. */
    @Override
    public String toString() {
        return trace == null ? note : note + TRACE_SEPARATOR + trace;
    }
}
