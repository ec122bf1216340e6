package io.lockservice.client.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

final class FreePortsTest {
    @Test
    void aPortStaysTakenAlthoughNobodyListensOnIt() {
        assertFalse(FreePorts.take(FreePorts.find(1).get(0)));
    }
}
