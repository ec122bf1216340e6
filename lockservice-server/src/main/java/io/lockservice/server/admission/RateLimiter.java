package io.lockservice.server.admission;

import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_REQUESTS;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply.Use;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Limits how often each principal asks this replica. */
final class RateLimiter {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** At this number of allowances, those of principals without a request in the last second are removed. */
    private static final int MANY = 10_000;

    private final long requestsPerSecond;
    private final LongSupplier nanoClock;
    private final Map<String, Allowance> allowances = new HashMap<>();

    /** How many requests a principal may still make at once. Refills over time, up to the quota for one second. */
    private static final class Allowance {
        private double left;
        private long nanos;

        /** The requests since {@link #secondNanos}: of the principal itself or, if it is anonymous, of each connection. */
        private Map<Tenant, Long> recent = new HashMap<>();

        private Map<Tenant, Long> lastSecond = Map.of();
        private long secondNanos;

        void turnSecond(long now) {
            if (now - secondNanos >= NANOS_PER_SECOND) {
                lastSecond = now - secondNanos < 2 * NANOS_PER_SECOND ? recent : Map.of();
                recent = new HashMap<>();
                secondNanos = now;
            }
        }
    }

    RateLimiter(long requestsPerSecond, LongSupplier nanoClock) {
        this.requestsPerSecond = requestsPerSecond;
        this.nanoClock = nanoClock;
    }

    /**
     * Counts {@code count} requests. Returns the refusal instead if the principal has made too many in the last second. Operators have no limit.
     * Anonymous callers are one principal, whose allowance their connections divide by the rule of {@link FairLimiter}.
     */
    @Nullable
    Problem take(String principal, Tenant tenant, int count) {
        if (tenant.kind() == Tenant.Kind.OPERATOR) {
            return null;
        }
        long now = nanoClock.getAsLong();
        Allowance allowance = allowances.get(principal);
        if (allowance == null) {
            if (allowances.size() >= MANY) {
                allowances.values().removeIf(each -> now - each.nanos >= NANOS_PER_SECOND);
            }
            allowance = new Allowance();
            allowance.left = requestsPerSecond;
            allowance.secondNanos = now;
            allowances.put(principal, allowance);
        } else {
            double since = (double) (now - allowance.nanos) / NANOS_PER_SECOND * (double) requestsPerSecond;
            allowance.left = Math.min((double) requestsPerSecond, allowance.left + since);
        }
        allowance.nanos = now;
        allowance.turnSecond(now);
        long own = allowance.recent.getOrDefault(tenant, 0L);
        if (allowance.left < 1 + (tenant.kind() == Tenant.Kind.CONNECTION ? FairLimiter.leftBy(own) : 0)) {
            return new Problem(
                    ProblemCode.RATE_LIMITED,
                    "'" + principal + "' makes more than " + requestsPerSecond
                            + " requests a second; nothing was done. Wait for locks and watch for changes instead of asking"
                            + " again and again",
                    new Problem.Quota(QUOTAS_PRINCIPAL_REQUESTS.key()));
        }
        // A transaction may be larger than the quota. Later requests then wait until it is paid for.
        allowance.left -= count;
        allowance.recent.put(tenant, own + count);
        return null;
    }

    /** The requests of the last full second. Only those of {@code principal}, unless that is null. */
    List<Use> uses(@Nullable String principal) {
        List<Use> uses = new ArrayList<>();
        long now = nanoClock.getAsLong();
        for (Allowance allowance : allowances.values()) {
            allowance.turnSecond(now);
            allowance.lastSecond.forEach((tenant, count) -> {
                if (principal == null || tenant.is(principal)) {
                    uses.add(tenant.using(QUOTAS_PRINCIPAL_REQUESTS.key(), count));
                }
            });
        }
        return uses;
    }

    Set<String> principals() {
        return Set.copyOf(allowances.keySet());
    }
}
