package io.lockservice.server.admission;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.share.Tenant;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Tells the operator who reaches a limit. A client that tries again and again must not fill the log, or hide another limit. */
final class RefusalLog {
    private static final Logger LOG = System.getLogger(Admission.class.getName());
    private static final long EVERY_NANOS = 10_000_000_000L;
    private static final Set<ProblemCode> OF_LIMITS = EnumSet.of(
            ProblemCode.OVERLOADED,
            ProblemCode.RATE_LIMITED,
            ProblemCode.QUOTA_EXCEEDED,
            ProblemCode.STORAGE_FULL,
            ProblemCode.CONTENT_TOO_LARGE,
            ProblemCode.REPLICA_TOO_OLD);

    private final Consumer<String> quotaExceeded;
    private final LongSupplier nanoClock;

    /** By the key of a limit or quota, or else the label of a problem. */
    private final Map<String, Long> loggedNanos = new HashMap<>();

    RefusalLog(Consumer<String> quotaExceeded, LongSupplier nanoClock) {
        this.quotaExceeded = quotaExceeded;
        this.nanoClock = nanoClock;
    }

    /** The tenant has had its share. Its port may refuse a request, let it wait, or end a connection. */
    void reached(Limit limit, Tenant tenant) {
        log(limit.key(), tenant, "", limit.refusal());
    }

    void refused(Problem problem, Caller caller) {
        if (!OF_LIMITS.contains(problem.code())) {
            return;
        }
        String key = problem.code().label();
        if (problem.extras() instanceof Problem.Quota quota) {
            key = quota.quota();
            quotaExceeded.accept(key);
        }
        // A limit of the door is in the log already.
        if (Stream.of(Limit.values()).noneMatch(each -> each.refusal().equals(problem))) {
            log(key, caller.tenant(), caller.tenant().isPrincipal() ? " from " + caller.address() : "", problem);
        }
    }

    private void log(String key, Tenant tenant, String from, Problem problem) {
        long now = nanoClock.getAsLong();
        Long last = loggedNanos.get(key);
        if (last == null || now - last >= EVERY_NANOS) {
            loggedNanos.put(key, now);
            LOG.log(
                    Level.WARNING,
                    "{0}: refused or delayed {1} {2}: {3}",
                    key,
                    tenant.isPrincipal() ? "the principal" : "the connection",
                    tenant.name() + from,
                    problem.detail());
        }
    }
}
