package io.lockservice.client.cli.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarginsTest {
    /** Half of the lease is left between two keep-alives: a program that needs more to stop would be ended for no reason. */
    @ParameterizedTest
    @ValueSource(longs = {1_000, 2_000, 5_000, 6_000, 12_000, 60_000})
    void aProgramStopsWithinHalfOfTheLease(long leaseMs) {
        assertTrue(Margins.of(leaseMs).termMs() < leaseMs / 2);
        assertTrue(Margins.of(leaseMs, Margins.longestGraceMs(leaseMs)).termMs() <= leaseMs / 2);
    }
}
