package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

final class FreePortsTest {
    @Test
    void aPortStaysTakenAlthoughNobodyListensOnIt() {
        assertFalse(FreePorts.claim(FreePorts.take(1).get(0)));
    }
}
