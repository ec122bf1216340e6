package io.lockservice.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class JsonStringTest {
    @Test
    void onlyQuotesBackslashesAndControlCharactersAreEscaped() {
        assertEquals("\"\"", JsonString.of(""));
        assertEquals(
                "\"x /\\\"\\\\\\u001f\\u000a\u00e4\ud83d\ude00\"", JsonString.of("x /\"\\\u001f\n\u00e4\ud83d\ude00"));
    }
}
