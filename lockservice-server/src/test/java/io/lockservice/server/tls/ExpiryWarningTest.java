package io.lockservice.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.LogLines;
import io.lockservice.server.tls.Certificates.Link;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryWarningTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final ExpiryWarning warning = new ExpiryWarning(2);

    @Test
    void warnsOnceADayInTheLastTwoWeeks() {
        List<Link> yearly = lasting(Duration.ofDays(365));
        try (LogLines log = new LogLines(ExpiryWarning.class.getName())) {
            warning.check(yearly, START.plus(Duration.ofDays(350)));
            assertEquals(0, log.containing("").size());
            for (int hour = 0; hour < 48; hour++) {
                warning.check(yearly, START.plus(Duration.ofDays(352).plusHours(hour)));
            }
            assertEquals(
                    2,
                    log.containing("replica 2: its certificate expires at 2031-01-01T00:00:00Z. Replace replica-2.pem")
                            .size());
        }
    }

    /** Such certificates are replaced automatically, long before this. */
    @Test
    void warnsLaterAboutACertificateOfOneDay() {
        List<Link> daily = lasting(Duration.ofDays(1));
        try (LogLines log = new LogLines(ExpiryWarning.class.getName())) {
            warning.check(daily, START.plus(Duration.ofHours(19)));
            assertEquals(0, log.containing("").size());
            warning.check(daily, START.plus(Duration.ofHours(20)));
            assertEquals(1, log.containing("").size());
        }
    }

    @Test
    void aWarningAboutOneCertificateDoesNotSilenceThatAboutAnother() {
        Link own = link("replica-2", Duration.ofDays(370));
        List<Link> path = List.of(own, link("issuing", Duration.ofDays(365)), link("root", Duration.ofDays(3_650)));
        try (LogLines log = new LogLines(ExpiryWarning.class.getName())) {
            warning.check(path, START.plus(Duration.ofDays(356).minusHours(1)));
            assertEquals(
                    1,
                    log.containing("CN=issuing, which expires at 2031-01-01T00:00:00Z. Replace that one in issuing.pem")
                            .size());
            warning.check(path, START.plus(Duration.ofDays(356)));
            assertEquals(1, log.containing("its certificate expires").size());
            assertEquals(2, log.containing("").size());
        }
    }

    private static List<Link> lasting(Duration time) {
        return List.of(link("replica-2", time));
    }

    private static Link link(String name, Duration time) {
        TestAuthority.Owner owner = new TestAuthority("authority").sign("CN=" + name, START, START.plus(time));
        return new Link(owner.certificate(), Path.of(name + ".pem"));
    }
}
