package io.lockservice.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text in which replicas store a note and a trace. */
final class TracedNoteTest {
    private static final TraceId TRACE = new TraceId(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L);

    @ParameterizedTest
    @ValueSource(strings = {"", "host-7:8080", "a note with 32 hexadecimal digits: 4bf92f3577b34da6a3ce929d0e0e4736"})
    void aNoteWithoutATraceIsStoredAsItIs(String note) {
        assertEquals(note, new TracedNote(note, null).toString());
        assertEquals(new TracedNote(note, null), TracedNote.parse(note));
        assertEquals(new TracedNote(note, TRACE), TracedNote.parse(new TracedNote(note, TRACE).toString()));
    }

    /** Replicas of one cell read what others have written, so this text must never change. */
    @Test
    void theFormatStaysWhatItIs() {
        assertEquals("why\u001f4bf92f3577b34da6a3ce929d0e0e4736", new TracedNote("why", TRACE).toString());
    }

    @Test
    void anInvalidTraceIdStaysPartOfTheNote() {
        String odd = "why\u001f00000000000000000000000000000000";
        assertEquals(new TracedNote(odd, null), TracedNote.parse(odd));
    }
}
