package io.lockservice.server.admission;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply.Use;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.replica.Input;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.security.Audit;
import io.lockservice.server.security.Authenticator;
import io.lockservice.settings.MemoryBudget;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the callers of all ports of one replica share. A port gets a {@link Caller} for each connection here.
 *
 * <p>{@link RateLimiter} counts the requests of each principal. A {@link FairLimiter} for each {@link Limit} divides connections, watches and
 * the memory of requests among the tenants. {@link ReplyQueue} lets large replies wait for their memory. The limits of calls in flight
 * and of stored data are not here: the core's gateway and the replicated state apply them.
 */
public final class Admission {
    final ReplicaCalls calls;
    final Audit audit;
    final RateLimiter rates;
    final ReplyQueue replies;
    final RefusalLog refusals;
    private final Authenticator authenticator;
    private final AnonymousCallers anonymous;
    private final Map<Limit, FairLimiter> limiters = new EnumMap<>(Limit.class);

    /**
     * The admission to {@code replica}, with all limits unused.
     *
     * @param quotaExceeded gets the key of a quota for each refusal by it
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public Admission(
            ReplicaCalls replica,
            Authenticator authenticator,
            Audit audit,
            Settings settings,
            Consumer<String> quotaExceeded,
            LongSupplier nanoClock) {
        this.calls = replica;
        this.authenticator = authenticator;
        this.audit = audit;
        this.rates = new RateLimiter(settings.get(Setting.QUOTAS_PRINCIPAL_REQUESTS), nanoClock);
        this.refusals = new RefusalLog(quotaExceeded, nanoClock);
        this.anonymous = new AnonymousCallers(authenticator.acceptsCredentials(), nanoClock);
        MemoryBudget heap = new MemoryBudget(Runtime.getRuntime().maxMemory());
        for (Limit each : Limit.values()) {
            limiters.put(each, new FairLimiter(each.size(settings, heap), tenant -> refusals.reached(each, tenant)));
        }
        this.replies =
                new ReplyQueue(limiter(Limit.REPLY_BYTES), tenant -> refusals.reached(Limit.REPLY_BYTES, tenant));
    }

    /** Reads the leader's view of the cell in the replica's own name. No share of a caller counts this, so the port must limit how often it asks. */
    public void describeCell(long timeoutMs, Consumer<Answer> next) {
        calls.call(ClientCall.of(new Request.GetCell()), timeoutMs, Input.Called.LINEARIZABLE, next);
    }

    /**
     * The caller on a new connection, which has shown no credentials yet.
     *
     * @param address what the audit log names as its source
     * @param connection differs from that of all other open connections
     */
    public Caller connect(String address, String connection) {
        return new Caller(this, null, address, new Tenant(Tenant.Kind.CONNECTION, connection));
    }

    /** Checks credentials. */
    public Authenticator authenticator() {
        return authenticator;
    }

    /** The callers that could have had credentials, and came without. */
    public AnonymousCallers anonymous() {
        return anonymous;
    }

    /** What a port may ask the replica without a caller. */
    public ReplicaView replica() {
        return calls;
    }

    /** An empty share of {@code limit}. A refusal to let it grow goes to the log. */
    public FairLimiter.Part share(Limit limit, Tenant tenant) {
        return limiter(limit).part(tenant);
    }

    /** Lowers {@code limit} to {@code most}, before its first use. Returns whether it was higher. */
    public boolean lower(Limit limit, long most) {
        long before = size(limit);
        limiter(limit).limit(Math.min(before, most));
        return before > most;
    }

    /** The size of {@code limit}, without its reserve. */
    public long size(Limit limit) {
        return limiter(limit).limit();
    }

    /** The limiter for the health checks. They have their own thread, so each use must hold its monitor. */
    public FairLimiter checkConnections() {
        return limiter(Limit.CHECK_CONNECTIONS);
    }

    private FairLimiter limiter(Limit limit) {
        return Check.present(limiters.get(limit), "each limit has a limiter");
    }

    /** Who has how much of each limit and of the rate. Only what {@code principal} has, unless that is null. */
    public List<Use> uses(@Nullable String principal) {
        List<Use> uses = new ArrayList<>(rates.uses(principal));
        limiters.forEach((limit, limiter) -> {
            synchronized (limiter) {
                uses.addAll(limiter.uses(limit.key(), principal));
            }
        });
        return uses;
    }

    /** The principals that have made requests to this replica. */
    public Set<String> principals() {
        return rates.principals();
    }
}
