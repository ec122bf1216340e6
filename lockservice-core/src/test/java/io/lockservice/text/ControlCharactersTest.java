package io.lockservice.text;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Control characters as text. */
final class ControlCharactersTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000", "0009", "000a", "000d", "001b", "007f", "0085", "009b", "061c", "200e", "200f", "2028", "2029",
                "202a", "202e", "2066", "2069"
            })
    void aControlCharacterBecomesItsEscape(String digits) {
        assertEquals("a\\u" + digits + "b", ControlCharacters.escaped("a" + (char) Integer.parseInt(digits, 16) + "b"));
    }

    @Test
    void otherTextStays() {
        String text = "C:\\größe שלום 👩" + (char) 0x200D + "💻" + (char) 0xA0;
        assertEquals(text, ControlCharacters.escaped(text));
    }

    @Test
    void aHarmlessFailureKeepsItsType() {
        Throwable failure = new IllegalStateException("a", new IllegalArgumentException("b"));
        assertSame(failure, ControlCharacters.escaped(failure));
    }

    @Test
    void causesAndSuppressedFailuresAreEscapedEvenInACycle() {
        Throwable cause = new IllegalArgumentException("one\nline");
        Throwable failure = new IllegalStateException("plain", cause);
        cause.initCause(failure);
        failure.addSuppressed(new ArithmeticException("red\033[31m"));

        Throwable shown = ControlCharacters.escaped(failure);

        StringWriter trace = new StringWriter();
        shown.printStackTrace(new PrintWriter(trace));
        assertTrue(trace.toString().contains("IllegalArgumentException: one\\u000aline"), trace.toString());
        assertTrue(trace.toString().contains("ArithmeticException: red\\u001b[31m"), trace.toString());
        assertArrayEquals(failure.getStackTrace(), shown.getStackTrace());
    }
}
