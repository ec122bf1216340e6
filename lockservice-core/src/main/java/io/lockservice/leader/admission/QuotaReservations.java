package io.lockservice.leader.admission;

import io.lockservice.leader.admission.QuotaDelta.Account;
import io.lockservice.leader.admission.QuotaDelta.Amount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the writes that are proposed, and not applied yet, may add to each quota. What they give back counts only once it is applied. */
final class QuotaReservations {
    private final Map<Account, OfAccount> accounts = new HashMap<>();

    /** The writes that change one thing of an account. */
    private static final class Reservation {
        private int growingWrites;

        /** Only the first of these gives something back. */
        private int shrinkingWrites;

        /** The largest amount of the growing writes. It may be that of a write that is already applied. */
        private long most;
    }

    private static final class OfAccount {
        private final Map<String, Reservation> byThing = new HashMap<>(2);
        private long sum;
    }

    /** Adds a write if {@code change} is 1, and removes it if that is -1. */
    void count(List<QuotaDelta> deltas, int change) {
        for (int i = 0; i < deltas.size(); i++) {
            for (Amount amount : deltas.get(i).amounts()) {
                count(amount, change);
            }
        }
    }

    private void count(Amount amount, int change) {
        OfAccount reserved = accounts.computeIfAbsent(amount.account(), _ -> new OfAccount());
        Reservation reservation = reserved.byThing.computeIfAbsent(amount.thing(), _ -> new Reservation());
        reservation.growingWrites += amount.amount() > 0 ? change : 0;
        reservation.shrinkingWrites += amount.amount() < 0 ? change : 0;
        long most = reservation.growingWrites == 0 ? 0 : Math.max(reservation.most, amount.amount());
        reserved.sum += most - reservation.most;
        reservation.most = most;
        if (reservation.growingWrites == 0 && reservation.shrinkingWrites == 0) {
            reserved.byThing.remove(amount.thing());
        }
        if (reserved.byThing.isEmpty()) {
            accounts.remove(amount.account());
        }
    }

    /** All that is reserved of an account. */
    long of(Account account) {
        OfAccount reserved = accounts.get(account);
        return reserved == null ? 0 : reserved.sum;
    }

    /** How much {@code amount} adds to its account beyond what is reserved for the same thing. */
    long beyond(Amount amount) {
        OfAccount reserved = accounts.get(amount.account());
        Reservation reservation = reserved == null ? null : reserved.byThing.get(amount.thing());
        if (reservation == null) {
            return amount.amount();
        } else if (amount.amount() < 0) {
            return reservation.shrinkingWrites > 0 ? 0 : amount.amount();
        }
        return Math.max(0, amount.amount() - reservation.most);
    }
}
