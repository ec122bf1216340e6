package io.lockservice.server.tls;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** Warns once a day shortly before a certificate expires. */
final class EndWarning {
    private static final Logger LOG = System.getLogger(EndWarning.class.getName());
    private static final Duration LAST_DAYS = Duration.ofDays(14);

    /** Short-lived certificates are renewed in the last third of their lifetime, so warn only in the last fifth. */
    private static final int LATE_PART = 5;

    private static final Duration PAUSE = Duration.ofDays(1);

    private final int replicaId;
    private final Path file;
    private Instant next = Instant.MIN;

    EndWarning(int replicaId, Path file) {
        this.replicaId = replicaId;
        this.file = file;
    }

    void check(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration late =
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(LATE_PART);
        Instant from = end.minus(late.compareTo(LAST_DAYS) < 0 ? late : LAST_DAYS);
        if (!now.isBefore(from) && !now.isBefore(next)) {
            next = now.plus(PAUSE);
            LOG.log(
                    Level.WARNING,
                    "replica {0}: its certificate ends at {1}. Replace {2} and its key; a restart is not needed",
                    replicaId,
                    end,
                    file);
        }
    }
}
