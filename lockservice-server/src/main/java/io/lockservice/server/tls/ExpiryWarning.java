package io.lockservice.server.tls;

import io.lockservice.server.tls.Certificates.Link;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Warns once a day shortly before the certificate of a replica expires, or one that it depends on. */
final class ExpiryWarning {
    private static final Logger LOG = System.getLogger(ExpiryWarning.class.getName());
    private static final Duration LAST_DAYS = Duration.ofDays(14);

    /** Short-lived certificates are renewed in the last third of their lifetime, so warn only in the last fifth. */
    private static final int LATE_PART = 5;

    private static final Duration PAUSE = Duration.ofDays(1);

    private final int replicaId;
    private final Map<Link, Instant> silentUntil = new HashMap<>();

    ExpiryWarning(int replicaId) {
        this.replicaId = replicaId;
    }

    /** {@code path} begins with the replica's own certificate. */
    void check(List<Link> path, Instant now) {
        silentUntil.values().removeIf(until -> !now.isBefore(until));
        for (Link link : path) {
            if (endsSoon(link.certificate(), now) && silentUntil.putIfAbsent(link, now.plus(PAUSE)) == null) {
                LOG.log(
                        Level.WARNING,
                        link.equals(path.getFirst())
                                ? "replica {0}: its certificate expires at {1}. Replace {2} and its key; a restart is not needed"
                                : "replica {0}: its certificate depends on that of {3}, which expires at {1}. Replace that one in"
                                        + " {2}; a restart is not needed",
                        replicaId,
                        link.certificate().getNotAfter().toInstant(),
                        link.file(),
                        link.certificate().getSubjectX500Principal());
            }
        }
    }

    private static boolean endsSoon(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration late =
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(LATE_PART);
        return !now.isBefore(end.minus(late.compareTo(LAST_DAYS) < 0 ? late : LAST_DAYS));
    }
}
