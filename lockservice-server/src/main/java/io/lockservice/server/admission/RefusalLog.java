package io.lockservice.server.admission;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.share.Tenant;
import io.lockservice.text.LogThrottle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Tells the operator who reaches a limit. A client that tries again and again must not fill the log, or hide another one. */
final class RefusalLog {
    private static final Logger LOG = System.getLogger(Admission.class.getName());
    private static final Set<ProblemCode> OF_LIMITS = EnumSet.of(
            ProblemCode.OVERLOADED,
            ProblemCode.RATE_LIMITED,
            ProblemCode.QUOTA_EXCEEDED,
            ProblemCode.STORAGE_FULL,
            ProblemCode.CONTENT_TOO_LARGE,
            ProblemCode.REPLICA_TOO_OLD);

    private final Consumer<String> quotaExceeded;

    /** Its subjects are the pairs of a limit and a principal. All connections without credentials count as one principal. */
    private final LogThrottle throttle;

    RefusalLog(Consumer<String> quotaExceeded, LongSupplier nanoClock) {
        this.quotaExceeded = quotaExceeded;
        this.throttle = new LogThrottle(10_000, 100, 1, nanoClock);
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
        // The refusal of a Limit is in the log already.
        if (Stream.of(Limit.values()).noneMatch(each -> each.refusal().equals(problem))) {
            log(key, caller.tenant(), caller.tenant().isPrincipal() ? " from " + caller.address() : "", problem);
        }
    }

    private void log(String key, Tenant tenant, String from, Problem problem) {
        if (throttle.isDue(tenant.isPrincipal() ? key + " " + tenant.name() : key)) {
            LOG.log(
                    Level.WARNING,
                    "{0}: rejected or delayed {1} {2}: {3}",
                    key,
                    switch (tenant.kind()) {
                        case OPERATOR, PRINCIPAL -> "the principal";
                        case OWNER -> "the principal with the hash";
                        case SERVICE -> "the service";
                        case SESSION, CONNECTION, UNKNOWN -> "the connection";
                    },
                    tenant.name() + from,
                    problem.detail());
        }
    }
}
