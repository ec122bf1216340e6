package io.lockservice.leader.admission;

import static io.lockservice.settings.Setting.QUOTAS_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_NODES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_NODES;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.state.Usage;
import io.lockservice.check.InvariantViolation;
import io.lockservice.leader.admission.QuotaDelta.Account;
import io.lockservice.leader.admission.QuotaDelta.Amount;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes that would exceed a quota, together with the writes that are in flight. A write that adds nothing to a quota, or only changes a status, is never
 * refused by it, and a smaller quota takes nothing away. The two quotas of the whole cell are divided by the rule of {@link FairLimiter}.
 */
final class Quotas {
    private final StateMachine state;
    private final Settings limits;
    private final QuotaReservations reserved;

    /** Most writes are proposed at once after their first check, so their delta is computed only once. */
    private @Nullable PendingCall lastCall;

    private long lastRevision;
    private long serial;
    private List<QuotaDelta> lastDeltas = List.of();

    Quotas(StateMachine state, Settings limits, QuotaReservations reserved) {
        this.state = state;
        this.limits = limits;
        this.reserved = reserved;
    }

    /** What the write would add now. */
    List<QuotaDelta> deltasOf(PendingCall call) {
        if (call != lastCall || state.revision() != lastRevision) {
            lastCall = call;
            lastRevision = state.revision();
            lastDeltas = QuotaDelta.of(call, state, ++serial);
        }
        return lastDeltas;
    }

    /** Why the write exceeds a quota, or null if it does not. */
    @Nullable
    Problem refusal(PendingCall write) {
        List<QuotaDelta> deltas = deltasOf(write);
        Problem refused = null;
        for (int i = 0; i < deltas.size() && refused == null; i++) {
            refused = refusal(deltas.get(i), write.call());
        }
        return refused == null || state.costEstimator().onlyChangesStatus(write.footprint()) ? null : refused;
    }

    private @Nullable Problem refusal(QuotaDelta delta, ClientCall call) {
        List<Amount> amounts = delta.amounts();
        Problem refused = null;
        for (int i = 0; i < amounts.size() && refused == null; ) {
            Account account = amounts.get(i).account();
            long more = 0;
            long own = 0;
            for (; i < amounts.size() && amounts.get(i).account().equals(account); i++) {
                more += reserved.beyond(amounts.get(i));
                own += amounts.get(i).amount();
            }
            if (more > 0) {
                refused = refusal(account, more, call, delta);
            } else if (own > 0) {
                // The reservation that covers the write may be from before the file grew. So it must fit by itself.
                refused = refusal(account, own - reserved.of(account), call, delta);
            }
        }
        return refused;
    }

    /** The refusal leaves out the count, which may include what others have. */
    private @Nullable Problem refusal(Account account, long more, ClientCall call, QuotaDelta delta) {
        Setting quota = account.quota();
        boolean isOfCell = quota == QUOTAS_NODES || quota == QUOTAS_CONTENT_BYTES;
        long limit = limits.get(quota);
        long reserve = isOfCell && ClientCall.isOperator(call.principal()) ? FairLimiter.reserveOf(limit) : 0;
        long free = limit + reserve - taken(account) - more;
        if (free < 0) {
            return Problem.quotaExceeded(
                    quota.key(), wording(account, "more than " + limit) + ", which is the most that is allowed");
        }
        // A principal has no more than all have, so most writes need not look it up.
        if (!isOfCell || free >= FairLimiter.leftBy(limit) || delta.caller().isEmpty()) {
            return null;
        }
        Setting ofOne = quota == QUOTAS_NODES ? QUOTAS_PRINCIPAL_NODES : QUOTAS_PRINCIPAL_CONTENT_BYTES;
        return free >= FairLimiter.leftBy(taken(new Account(ofOne, delta.caller())) + more)
                ? null
                : Problem.quotaExceeded(
                        quota.key(),
                        wording(account, "nearly " + limit) + ", and this principal has had its share of them");
    }

    private long taken(Account account) {
        Usage usage = state.usage();
        String of = account.of();
        long used = switch (account.quota()) {
            case QUOTAS_NODES -> usage.nodes();
            case QUOTAS_CONTENT_BYTES -> usage.totals().contentBytes();
            case QUOTAS_DIRECTORY_NODES -> usage.totals().nodesAround(new Name(of));
            case QUOTAS_DIRECTORY_CONTENT_BYTES -> usage.totals().contentBytesAround(new Name(of));
            case QUOTAS_PRINCIPAL_NODES -> usage.totals().nodesOf(of);
            case QUOTAS_PRINCIPAL_CONTENT_BYTES -> usage.totals().contentBytesOf(of);
            case QUOTAS_PRINCIPAL_SESSIONS -> usage.sessionsOf(of);
            case QUOTAS_SESSION_LOCKS -> usage.locksOf(of);
            case QUOTAS_SESSION_HANDLES -> usage.handlesOf(of);
            case QUOTAS_LOCK_WAITERS -> usage.waitersOf(new Name(of));
            default -> throw notOfState(account);
        };
        return used + reserved.of(account);
    }

    private static String wording(Account account, String many) {
        return switch (account.quota()) {
            case QUOTAS_NODES -> "the cell would have " + many + " nodes";
            case QUOTAS_CONTENT_BYTES -> "the cell would have " + many + " bytes of content";
            case QUOTAS_DIRECTORY_NODES -> "'" + account.of() + "' would have " + many + " nodes";
            case QUOTAS_DIRECTORY_CONTENT_BYTES -> "'" + account.of() + "' would have " + many + " bytes of content";
            case QUOTAS_PRINCIPAL_NODES -> "this principal would have created " + many + " nodes";
            case QUOTAS_PRINCIPAL_CONTENT_BYTES -> "the creator of the file would have " + many + " bytes of content";
            case QUOTAS_PRINCIPAL_SESSIONS -> "this principal would have " + many + " sessions";
            case QUOTAS_SESSION_LOCKS -> "this session would hold or wait for " + many + " locks";
            case QUOTAS_SESSION_HANDLES -> "this session would have " + many + " open handles";
            case QUOTAS_LOCK_WAITERS -> "the lock would have " + many + " waiters";
            default -> throw notOfState(account);
        };
    }

    private static InvariantViolation notOfState(Account account) {
        return new InvariantViolation(account.quota().key() + " is no quota on the state");
    }
}
