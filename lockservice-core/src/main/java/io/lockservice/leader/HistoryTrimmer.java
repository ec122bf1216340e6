package io.lockservice.leader;

import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.history.PastVersions;
import io.lockservice.cell.table.Totals;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.leader.step.Proposals;
import io.lockservice.leader.step.StepBudget;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Drops the earlier versions that are too old, that a changed rule no longer keeps, or whose room a quota or the heap needs. No write is
 * refused because of the history, so this is what makes it give way. Each round goes through all versions, the oldest first.
 */
final class HistoryTrimmer implements Duty {
    private static final long PAUSE_NANOS = 1_000_000_000L;

    /** The pause grows with the history, so that the rounds take less than a hundredth of the leader's time. */
    private static final long PAUSE_NANOS_PER_VERSION = 100_000;

    private final Proposals proposals;
    private final StateMachine state;
    private final DutyHost host;
    private final Settings settings;
    private final StepBudget.Share share;

    /**
     * How many bytes each quota has still to lose in this round. A round computes that when it meets the quota's oldest version. Writes
     * after that count in the next round, or newer versions would go while older ones stay. Only looked up, never iterated.
     */
    private final Map<Account, Long> excess = new HashMap<>();

    private long heapExcess;
    private long endedNanos;

    /** The last version that this round has looked at; null between rounds. */
    private @Nullable EventPosition reached;

    private record Account(Setting quota, String of) {}

    HistoryTrimmer(Proposals proposals, StateMachine state, DutyHost host, Settings settings, StepBudget budget) {
        this.proposals = proposals;
        this.state = state;
        this.host = host;
        this.settings = settings;
        share = budget.share(StepBudget.Cost.CALL);
    }

    @Override
    public void start(long nowNanos) {
        endedNanos = nowNanos;
    }

    @Override
    public void tick(long nowNanos) {
        int size = state.pastVersions().size();
        if (reached == null && size > 0 && nowNanos - endedNanos >= PAUSE_NANOS) {
            heapExcess = state.heapBytes() - host.heapLimitBytes();
            if (heapExcess > 0 || nowNanos - endedNanos >= PAUSE_NANOS + size * PAUSE_NANOS_PER_VERSION) {
                excess.clear();
                reached = EventPosition.START;
            }
        }
    }

    @Override
    public void goOn(long nowNanos) {
        if (reached == null) {
            return;
        }
        List<EventPosition> doomed = new ArrayList<>();
        Iterator<PastVersion> next =
                state.pastVersions().byAge().tailMap(reached, false).values().iterator();
        while (next.hasNext() && share.take()) {
            PastVersion past = next.next();
            reached = past.position();
            List<Account> accounts = accountsOf(past);
            if (isBeyondRule(past) || heapExcess > 0 || needsRoom(past, accounts)) {
                doomed.add(past.position());
                heapExcess -= past.heapBytes();
                accounts.forEach(each ->
                        excess.merge(each, (long) -past.version().content().length(), Long::sum));
            }
        }
        // If the log is full, the next round begins again with the oldest.
        boolean isRefused = !doomed.isEmpty() && !proposals.propose(new Command.ForgetVersions(doomed));
        if (isRefused || !next.hasNext()) {
            reached = null;
            endedNanos = nowNanos;
        }
    }

    @Override
    public boolean hasLeftWork() {
        return reached != null;
    }

    private boolean isBeyondRule(PastVersion past) {
        HistoryRule rule = state.historyRuleFor(past.name());
        PastVersions all = state.pastVersions();
        return rule == null
                || all.of(past.name()).size() - all.indexOf(past) > rule.versions()
                || (rule.keepMs() > 0 && host.wallMs() - past.replacedAt() >= rule.keepMs());
    }

    /** A version without content frees nothing, and may tell that a file was created. */
    private boolean needsRoom(PastVersion past, List<Account> accounts) {
        return past.version().content().length() > 0
                && accounts.stream().anyMatch(each -> excess.getOrDefault(each, 0L) > 0);
    }

    private List<Account> accountsOf(PastVersion past) {
        Totals files = state.usage().totals();
        PastVersions kept = state.pastVersions();
        List<Account> accounts = new ArrayList<>(3);
        accounts.add(account(Setting.QUOTAS_CONTENT_BYTES, "", files.contentBytes() + kept.contentBytes()));
        accounts.add(account(
                Setting.QUOTAS_DIRECTORY_CONTENT_BYTES,
                Totals.directory(past.name()),
                files.contentBytesAround(past.name()) + kept.contentBytesAround(past.name())));
        if (!past.owner().isEmpty()) {
            accounts.add(account(
                    Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES,
                    past.owner(),
                    files.contentBytesOf(past.owner()) + kept.contentBytesOf(past.owner())));
        }
        return accounts;
    }

    private Account account(Setting quota, String of, long usedBytes) {
        Account account = new Account(quota, of);
        excess.putIfAbsent(account, usedBytes - settings.get(quota));
        return account;
    }
}
