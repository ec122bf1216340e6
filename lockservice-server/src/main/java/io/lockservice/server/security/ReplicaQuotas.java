package io.lockservice.server.security;

import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_REQUESTS;
import static io.lockservice.settings.Setting.QUOTAS_WATCHES;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.settings.Settings;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The quotas that a replica checks for its own clients: how often a principal asks, and how many clients watch for changes. The
 * leader checks the others. Threading: one event loop.
 */
public final class ReplicaQuotas {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** At this number of allowances, those of principals without a request in the last second are removed. */
    private static final int MANY = 10_000;

    private final long requestsPerSecond;
    private final long mostWatches;
    private final LongSupplier nanoClock;
    private final Consumer<String> exceeded;
    private final Map<String, Allowance> allowances = new HashMap<>();
    private int watches;

    /** How many requests a principal may still make at once. Refills over time, up to the quota for one second. */
    private static final class Allowance {
        private double left;
        private long nanos;
    }

    /**
     * Creates the quotas, all unused.
     *
     * @param nanoClock a monotonic clock in nanoseconds
     * @param exceeded gets the key of the quota for each refusal
     */
    public ReplicaQuotas(Settings limits, LongSupplier nanoClock, Consumer<String> exceeded) {
        this.requestsPerSecond = limits.get(QUOTAS_PRINCIPAL_REQUESTS);
        this.mostWatches = limits.get(QUOTAS_WATCHES);
        this.nanoClock = nanoClock;
        this.exceeded = exceeded;
    }

    /** Counts a request. Throws rate-limited if the principal has made too many in the last second. */
    public void request(String principal) {
        long now = nanoClock.getAsLong();
        Allowance allowance = allowances.get(principal);
        if (allowance == null) {
            if (allowances.size() >= MANY) {
                allowances.values().removeIf(each -> now - each.nanos >= NANOS_PER_SECOND);
            }
            allowance = new Allowance();
            allowance.left = requestsPerSecond;
            allowances.put(principal, allowance);
        } else {
            double since = (double) (now - allowance.nanos) / NANOS_PER_SECOND * (double) requestsPerSecond;
            allowance.left = Math.min((double) requestsPerSecond, allowance.left + since);
        }
        allowance.nanos = now;
        if (allowance.left < 1) {
            exceeded.accept(QUOTAS_PRINCIPAL_REQUESTS.key());
            throw new ProblemException(new Problem(
                    ProblemCode.RATE_LIMITED,
                    "'" + principal + "' makes more than " + requestsPerSecond
                            + " requests a second; nothing was done. Wait with waitMs or an event stream instead of asking"
                            + " again and again",
                    new Problem.Quota(QUOTAS_PRINCIPAL_REQUESTS.key())));
        }
        allowance.left--;
    }

    /**
     * Starts a watch, which counts until the returned action has run. Throws quota-exceeded if there are too many.
     *
     * @param start starts the watch and returns the action that ends it
     */
    public Runnable watch(Supplier<Runnable> start) {
        if (watches >= mostWatches) {
            throw new ProblemException(Problem.quotaExceeded(
                    QUOTAS_WATCHES.key(),
                    "this replica has " + watches + " watches; at most " + mostWatches + " are allowed"));
        }
        Runnable end = start.get();
        watches++;
        return new Runnable() {
            private boolean over;

            @Override
            public void run() {
                watches -= over ? 0 : 1;
                over = true;
                end.run();
            }
        };
    }

    /** Counts the refusal if it is because of a quota of the leader. */
    public void refused(Problem problem) {
        if (problem.code() == ProblemCode.QUOTA_EXCEEDED && problem.extras() instanceof Problem.Quota quota) {
            exceeded.accept(quota.quota());
        }
    }
}
