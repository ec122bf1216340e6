package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fixed-length date of RFC 9110. */
final class HttpDateTest {
    @ParameterizedTest
    @CsvSource({
        "1994-11-06T08:49:07Z, 'Sun, 06 Nov 1994 08:49:07 GMT'",
        "2026-09-30T00:00:00.999Z, 'Wed, 30 Sep 2026 00:00:00 GMT'"
    })
    void hasTwoDigitsInEachField(Instant time, String header) {
        assertEquals(header, new HttpDate(time::toEpochMilli).now());
    }
}
