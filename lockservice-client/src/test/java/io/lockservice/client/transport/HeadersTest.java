package io.lockservice.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HeadersTest {
    private final Headers two = Headers.NONE.with("A", "1").with("B", "2");

    @Test
    void aHeaderReplacesOneWithTheSameNameOnlyInTheCopy() {
        assertEquals("{B=2, C=3, A=4}", two.with("C", "3").with("A", "4").toString());
        assertEquals(Map.of("A", "1", "B", "2"), two);
    }

    @Test
    void onlyOneLookupIgnoresTheCase() {
        assertNull(two.get("a"));
        assertEquals("1", two.getIgnoringCase("a"));
        assertNull(two.getIgnoringCase(""));
    }
}
