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
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Drops the earlier versions that are too old, that a changed rule no longer keeps, or whose room a quota or the heap needs. No write is
 * refused because of the history, so this is what makes it give way. Each round first goes through all versions and applies the rules.
 * Then it makes room for each limit, see {@link HistoryExcess}.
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
     * What each limit has still to lose in this round. A round computes that when it meets the limit's oldest version. Writes
     * after that count in the next round, or newer versions would go while older ones stay.
     */
    private final TreeMap<Account, HistoryExcess> excess =
            new TreeMap<>(Comparator.comparing(Account::limit).thenComparing(Account::of));

    private boolean hasSeenAll;
    private long endedNanos;

    /** The last version that this round has looked at; null between rounds. */
    private @Nullable EventPosition reached;

    /** The narrow limits come first, because what they drop also makes room in the shared ones. */
    private enum Limit {
        PRINCIPAL,
        DIRECTORY,
        CELL,
        HEAP
    }

    private record Account(Limit limit, String of) {}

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
            if (state.heapBytes() > host.heapLimitBytes()
                    || nowNanos - endedNanos >= PAUSE_NANOS + size * PAUSE_NANOS_PER_VERSION) {
                hasSeenAll = false;
                reached = EventPosition.START;
            }
        }
    }

    @Override
    public void continueWork(long nowNanos) {
        if (reached == null) {
            return;
        }
        List<EventPosition> doomed = new ArrayList<>();
        Iterator<PastVersion> next =
                state.pastVersions().byAge().tailMap(reached, false).values().iterator();
        while (!hasSeenAll && next.hasNext() && share.take()) {
            PastVersion past = next.next();
            reached = past.position();
            for (Account account : accountsOf(past)) {
                excess.computeIfAbsent(account, first -> excessOf(first.limit(), past))
                        .offer(past);
            }
            if (isBeyondRule(past)) {
                doom(past, doomed);
            }
        }
        hasSeenAll |= !next.hasNext();
        while (hasSeenAll && !excess.isEmpty()) {
            PastVersion past = excess.firstEntry().getValue().next();
            if (past == null) {
                excess.remove(excess.firstKey());
            } else if (share.take()) {
                doom(past, doomed);
            } else {
                break;
            }
        }
        // If the log is full, the next round begins again with the oldest.
        boolean isRefused = !doomed.isEmpty() && !proposals.propose(new Command.ForgetVersions(doomed));
        if (isRefused || (hasSeenAll && excess.isEmpty())) {
            excess.clear();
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

    private void doom(PastVersion past, List<EventPosition> doomed) {
        doomed.add(past.position());
        for (Account account : accountsOf(past)) {
            HistoryExcess left = excess.get(account);
            if (left != null) {
                left.dropped(past);
            }
        }
    }

    private static List<Account> accountsOf(PastVersion past) {
        List<Account> all = List.of(
                new Account(Limit.PRINCIPAL, past.owner()),
                new Account(Limit.DIRECTORY, Totals.directory(past.name())),
                new Account(Limit.CELL, ""),
                new Account(Limit.HEAP, ""));
        return past.owner().isEmpty() ? all.subList(1, all.size()) : all;
    }

    private HistoryExcess excessOf(Limit limit, PastVersion past) {
        Totals files = state.usage().totals();
        PastVersions kept = state.pastVersions();
        return switch (limit) {
            case PRINCIPAL ->
                over(
                        Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES,
                        files.contentBytesOf(past.owner()) + kept.contentBytesOf(past.owner()));
            case DIRECTORY ->
                over(
                        Setting.QUOTAS_DIRECTORY_CONTENT_BYTES,
                        files.contentBytesAround(past.name()) + kept.contentBytesAround(past.name()));
            case CELL -> over(Setting.QUOTAS_CONTENT_BYTES, files.contentBytes() + kept.contentBytes());
            case HEAP -> new HistoryExcess(state.heapBytes() - host.heapLimitBytes(), PastVersion::heapBytes);
        };
    }

    private HistoryExcess over(Setting quota, long usedBytes) {
        return new HistoryExcess(
                usedBytes - settings.get(quota),
                past -> past.version().content().length());
    }
}
