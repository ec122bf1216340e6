package io.lockservice.server.registry;

import io.lockservice.text.HostPort;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An instance that has left its service.
 *
 * @param timeMs in milliseconds since 1970
 * @param address its host and port
 * @param reason for people
 * @param readAcl the ACL for reading that its file had; null for none
 */
public record Departure(
        long timeMs,
        String id,
        String address,
        Cause cause,
        String reason,
        @Nullable String readAcl) implements RecentEntries.Entry {
    /** Why an instance has left. The first cause that applies counts. */
    public enum Cause {
        /** It had a drain, or its program had reported {@code draining}. */
        DRAINED,
        /** The lease of its session has expired. */
        EXPIRED,
        /** It was down. */
        FAILED,
        /** It was up, and was deleted, or its session was closed. */
        DEREGISTERED;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The departure of {@code last}, which has the status of the instance just before. */
    static Departure of(long timeMs, Registered last, boolean hasExpired) {
        Health health = last.health();
        Cause cause = health.status() == Status.DRAINING
                ? Cause.DRAINED
                : hasExpired ? Cause.EXPIRED : health.isUp() ? Cause.DEREGISTERED : Cause.FAILED;
        String how = hasExpired ? "its lease expired" : "it was deregistered";
        String why = health.reason().isEmpty() ? "" : ": " + Health.shortened(health.reason());
        String reason =
                health.isUp() ? how : how + " while it was " + health.status().label() + why;
        String address = HostPort.of(last.instance().address(), last.instance().port());
        return new Departure(timeMs, last.id(), address, cause, reason, last.readAcl());
    }

    @Override
    public long bytes() {
        return 200 + 2L * (id.length() + address.length() + reason.length());
    }
}
