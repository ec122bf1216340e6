package io.lockservice.comparison.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class NumbersTest {
    @Test
    void aNumberHasTheDigitsThatMeanSomething() {
        assertEquals("12,300", Numbers.text(12_345));
        assertEquals("579", Numbers.text(579.4));
        assertEquals("100", Numbers.text(99.9));
        assertEquals("7.1", Numbers.text(7.08));
        assertEquals("0.025", Numbers.text(0.0249));
        assertEquals("0", Numbers.text(0));
    }
}
