package io.lockservice.leader.admission;

import io.lockservice.leader.admission.QuotaDelta.Account;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the writes that are proposed, and not applied yet, may add to each quota. What they give back counts only once it is applied. */
final class QuotaReservations {
    private final Map<Account, OfAccount> accounts = new HashMap<>();

    /** {@code most} may be that of a write that is already applied. */
    private record Reservation(int writes, long most) {}

    private static final class OfAccount {
        private final Map<String, Reservation> byThing = new HashMap<>(2);

        /** How many writes shrink or delete each thing. Only the first of them gives something back. */
        private final Map<String, Integer> shrunk = new HashMap<>(0);

        private long sum;

        long of(String thing) {
            Reservation reservation = byThing.get(thing);
            return reservation == null ? 0 : reservation.most();
        }

        void count(String thing, long amount, int change) {
            sum -= of(thing);
            byThing.merge(
                    thing,
                    new Reservation(change, amount),
                    (before, _) -> before.writes() + change == 0
                            ? null
                            : new Reservation(before.writes() + change, Math.max(before.most(), amount)));
            sum += of(thing);
        }
    }

    /** Adds a write if {@code change} is 1, and removes it if that is -1. */
    void count(List<QuotaDelta> deltas, int change) {
        for (QuotaDelta delta : deltas) {
            delta.amounts().forEach((account, amounts) -> count(account, amounts, change));
        }
    }

    private void count(Account account, Map<String, Long> amounts, int change) {
        OfAccount reserved = accounts.computeIfAbsent(account, _ -> new OfAccount());
        amounts.forEach((thing, amount) -> {
            if (amount > 0) {
                reserved.count(thing, amount, change);
            } else if (amount < 0) {
                reserved.shrunk.merge(thing, change, (before, by) -> before + by == 0 ? null : before + by);
            }
        });
        if (reserved.byThing.isEmpty() && reserved.shrunk.isEmpty()) {
            accounts.remove(account);
        }
    }

    /** All that is reserved of an account. */
    long of(Account account) {
        OfAccount reserved = accounts.get(account);
        return reserved == null ? 0 : reserved.sum;
    }

    /** How much {@code amounts} add to an account beyond what is reserved for the same things. */
    long beyond(Account account, Map<String, Long> amounts) {
        OfAccount reserved = accounts.get(account);
        long more = 0;
        for (Map.Entry<String, Long> each : amounts.entrySet()) {
            long amount = each.getValue();
            if (reserved == null) {
                more += amount;
            } else if (amount < 0) {
                more += reserved.shrunk.containsKey(each.getKey()) ? 0 : amount;
            } else {
                more += Math.max(0, amount - reserved.of(each.getKey()));
            }
        }
        return more;
    }
}
