package io.lockservice.client.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.history.Moment;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MomentFormsTest {
    /** In UTC it is still the day before. */
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-01-31T00:30+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            17                             | 17
            ' 0 '                          | 0
            32000000000000                 | 32000000000000
            2027-01-30T08:05:00.250Z       | 2027-01-30T08:05:00.250Z
            2027-01-30t08:05:00z           | 2027-01-30T08:05:00.000Z
            2027-01-30T08:05:00.25-05:30   | 2027-01-30T13:35:00.250Z
            2027-01-30 08:05:00,2509 +0200 | 2027-01-30T06:05:00.250Z
            2027-01-30 08:05:00+00         | 2027-01-30T08:05:00.000Z
            2027-01-30\u00a008:05  UTC     | 2027-01-30T08:05:00.000Z
            2027-01-30 08:05               | 2027-01-30T07:05:00.000Z
            2026-07-01T08:05:09            | 2026-07-01T06:05:09.000Z
            2026-10-25 02:30+01:00         | 2026-10-25T01:30:00.000Z
            00:10                          | 2027-01-30T23:10:00.000Z
            22:10Z                         | 2027-01-30T22:10:00.000Z
            00:30:20                       | 2027-01-30T23:30:20.000Z
            10m                            | 2027-01-30T23:20:00.000Z
            -10min                         | 2027-01-30T23:20:00.000Z
            1h30m                          | 2027-01-30T22:00:00.000Z
            1.5 h                          | 2027-01-30T22:00:00.000Z
            2 days 500ms ago               | 2027-01-28T23:29:59.500Z
            """)
    void aMomentIsReadAsPeopleTypeIt(String typed, String meant) {
        assertEquals(meant, Moments.argument(Moments.parse("--to", typed, NOW)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                   | is not a revision
            -1                   | is not a revision
            1,000                | is not a revision
            99999999999999999999 | is not a revision
            yesterday            | is not a revision
            10M                  | is not a revision
            2 months             | is not a revision
            1h30                 | is not a revision
            10 ago               | is not a revision
            2:30                 | is not a revision
            01/02/2027 08:05     | is not a revision
            2027-01-30 08:05 IST | is not a revision
            7.1                  | looks like a version
            2027-01-30           | is a whole day
            2026-02-30 08:05     | does not exist
            24:61                | does not exist
            00:10+25:00          | does not exist
            2026-03-29 02:30     | was left out when the clocks changed in Europe/Berlin
            2026-10-25 02:30     | came twice
            23:50                | in the future
            2027-01-31T00:10Z    | in the future
            999999999d           | before 1970
            """)
    void whatIsUnclearIsRefused(String typed, String words) {
        CommandFailure refusal = assertThrows(CommandFailure.class, () -> Moments.parse("--to", typed, NOW));
        assertEquals(ExitStatus.USAGE, refusal.status());
        assertTrue(ExitStatus.detail(refusal).contains(words), refusal::toString);
    }

    @Test
    void aTimeIsAlsoShownInTheUsersZone() {
        assertEquals(
                "1970-01-01T00:00:01.000Z (1970-01-01 01:00:01 in Europe/Berlin)",
                Moments.understood(Moment.ofTime(1_000), NOW.getZone()));
    }
}
