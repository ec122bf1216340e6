package io.lockservice.leader;

import io.lockservice.leader.Demand.Account;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the writes that are proposed, and not applied yet, may add to each quota. What they give back counts only once it is applied. */
final class Claims {
    private final Map<Account, OfAccount> accounts = new HashMap<>();

    /** {@code most} may be that of a write that is already applied. */
    private record Claim(int writes, long most) {}

    private static final class OfAccount {
        private final Map<String, Claim> byThing = new HashMap<>(2);

        /** How many writes shrink or delete each thing. Only the first of them gives something back. */
        private final Map<String, Integer> shrunk = new HashMap<>(0);

        private long sum;

        long of(String thing) {
            Claim claim = byThing.get(thing);
            return claim == null ? 0 : claim.most();
        }

        void count(String thing, long amount, int change) {
            sum -= of(thing);
            byThing.merge(
                    thing,
                    new Claim(change, amount),
                    (before, by) -> before.writes() + change == 0
                            ? null
                            : new Claim(before.writes() + change, Math.max(before.most(), amount)));
            sum += of(thing);
        }
    }

    /** Adds a write if {@code change} is 1, and removes it if that is -1. */
    void count(List<Demand> demands, int change) {
        for (Demand demand : demands) {
            demand.amounts().forEach((account, amounts) -> count(account, amounts, change));
        }
    }

    private void count(Account account, Map<String, Long> amounts, int change) {
        OfAccount claims = accounts.computeIfAbsent(account, first -> new OfAccount());
        amounts.forEach((thing, amount) -> {
            if (amount > 0) {
                claims.count(thing, amount, change);
            } else if (amount < 0) {
                claims.shrunk.merge(thing, change, (before, by) -> before + by == 0 ? null : before + by);
            }
        });
        if (claims.byThing.isEmpty() && claims.shrunk.isEmpty()) {
            accounts.remove(account);
        }
    }

    /** All that is claimed of an account. */
    long of(Account account) {
        OfAccount claims = accounts.get(account);
        return claims == null ? 0 : claims.sum;
    }

    /** How much {@code amounts} add to an account beyond what is claimed for the same things. */
    long beyond(Account account, Map<String, Long> amounts) {
        OfAccount claims = accounts.get(account);
        long more = 0;
        for (Map.Entry<String, Long> each : amounts.entrySet()) {
            long amount = each.getValue();
            if (claims == null) {
                more += amount;
            } else if (amount < 0) {
                more += claims.shrunk.containsKey(each.getKey()) ? 0 : amount;
            } else {
                more += Math.max(0, amount - claims.of(each.getKey()));
            }
        }
        return more;
    }

    void clear() {
        accounts.clear();
    }
}
