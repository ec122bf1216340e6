package io.lockservice.leader;

import static io.lockservice.settings.Setting.QUOTAS_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_DIRECTORY_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_DIRECTORY_NODES;
import static io.lockservice.settings.Setting.QUOTAS_LOCK_WAITERS;
import static io.lockservice.settings.Setting.QUOTAS_NODES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_NODES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_SESSIONS;
import static io.lockservice.settings.Setting.QUOTAS_SESSION_HANDLES;
import static io.lockservice.settings.Setting.QUOTAS_SESSION_LOCKS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Usage;
import io.lockservice.cell.table.Totals;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes that would exceed a quota. The leader compares with the state as it is now. So the writes that are already on
 * their way can exceed a quota by a little, and a smaller quota takes nothing away.
 */
final class Quotas {
    private final StateMachine state;
    private final Settings limits;

    Quotas(StateMachine state, Settings limits) {
        this.state = state;
        this.limits = limits;
    }

    /** Why {@code call}, which is a write, exceeds a quota, or null if it does not. */
    @Nullable
    Problem refusal(ClientCall call) {
        return refusal((Request.Write) call.request(), call);
    }

    /** {@code request} is that of the call, or one operation of its transaction. */
    private @Nullable Problem refusal(Request.Write request, ClientCall call) {
        String session = call.session();
        if (request instanceof Request.Transaction transaction) {
            return transaction
                    .operations()
                    .filter(Request.Write.class::isInstance)
                    .map(each -> refusal((Request.Write) each, call))
                    .filter(refused -> refused != null)
                    .findFirst()
                    .orElse(null);
        } else if (request instanceof Request.WriteFile write) {
            return node(write.name(), write.content(), call.principal());
        } else if (request instanceof Request.Register register) {
            return node(register.name(), register.content(), call.principal());
        } else if (request instanceof Request.MakeDirectory make) {
            return node(make.name(), null, call.principal());
        } else if (request instanceof Request.Acquire acquire) {
            return session == null ? null : lock(acquire.name(), session, call.principal());
        } else if (request instanceof Request.OpenHandle open) {
            Problem refused = session == null
                    ? null
                    : over(
                            QUOTAS_SESSION_HANDLES,
                            state.usage().handlesOf(session),
                            "this session would have",
                            "open handles");
            return refused != null || open.create() == null
                    ? refused
                    : node(open.name(), open.create().content(), call.principal());
        } else if (request instanceof Request.OpenSession open) {
            return over(
                    QUOTAS_PRINCIPAL_SESSIONS,
                    state.usage().sessionsOfOwner(open.session()),
                    "this principal would have",
                    "sessions");
        } else if (request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.DeleteNode
                || request instanceof Request.SetAcl
                || request instanceof Request.Govern
                || request instanceof Request.CloseHandle
                || request instanceof Request.CloseSession) {
            return null;
        }
        throw new InvariantViolation(Check.noCaseFor(request));
    }

    private @Nullable Problem lock(Name name, String session, String principal) {
        if (state.held(name, session) != null || state.queued(name, session) != null) {
            return null;
        }
        Problem refused = over(
                QUOTAS_SESSION_LOCKS, state.usage().locksOf(session), "this session would hold or wait for", "locks");
        refused = refused == null
                ? over(QUOTAS_LOCK_WAITERS, state.usage().waitersOf(name), "the lock would have", "waiters")
                : refused;
        return refused == null ? node(name, null, principal) : refused;
    }

    /** Checks a write of {@code content}, or of a node without content if that is null. Deleting is always possible. */
    private @Nullable Problem node(Name name, @Nullable Content content, String principal) {
        Usage usage = state.usage();
        int bytes = usage.contentBytes(name);
        boolean isNew = bytes < 0;
        String creator = countsFor(name, isNew, principal);
        Problem refused = isNew ? nodes(name, creator, usage) : null;
        int more = (content == null ? 0 : content.length()) - Math.max(0, bytes);
        return refused == null && more > 0 ? contentBytes(name, creator, more, usage.totals()) : refused;
    }

    /** Whose quotas a write takes from, or nobody's. Operators must be able to manage ACLs, however small those quotas are. */
    private String countsFor(Name name, boolean isNew, String principal) {
        if (ClientCall.isOperator(principal)) {
            return "";
        }
        return isNew ? SessionOwner.endFor(principal) : state.usage().creatorOf(name);
    }

    private @Nullable Problem nodes(Name name, String creator, Usage usage) {
        Totals totals = usage.totals();
        Problem refused = over(QUOTAS_NODES, usage.nodes(), "the cell would have", "nodes");
        if (refused == null) {
            String directory = Totals.directory(name);
            refused = over(QUOTAS_DIRECTORY_NODES, totals.nodesAround(name), "'" + directory + "' would have", "nodes");
        }
        return refused != null || creator.isEmpty()
                ? refused
                : over(QUOTAS_PRINCIPAL_NODES, totals.nodesOf(creator), "this principal would have created", "nodes");
    }

    private @Nullable Problem contentBytes(Name name, String creator, int more, Totals totals) {
        String what = "bytes of content";
        Problem refused = over(QUOTAS_CONTENT_BYTES, totals.contentBytes() + more - 1, "the cell would have", what);
        if (refused == null) {
            String directory = "'" + Totals.directory(name) + "' would have";
            refused = over(QUOTAS_DIRECTORY_CONTENT_BYTES, totals.contentBytesAround(name) + more - 1, directory, what);
        }
        return refused != null || creator.isEmpty()
                ? refused
                : over(
                        QUOTAS_PRINCIPAL_CONTENT_BYTES,
                        totals.contentBytesOf(creator) + more - 1,
                        "the creator of the file would have",
                        what);
    }

    /** The refusal if one more than {@code count} would exceed the quota. It leaves out the count, which may include what others have. */
    private @Nullable Problem over(Setting quota, long count, String who, String what) {
        long limit = limits.get(quota);
        return count < limit
                ? null
                : Problem.quotaExceeded(
                        quota.key(), who + " more than " + limit + " " + what + ", which is the most that is allowed");
    }
}
