package io.lockservice.share;

import io.lockservice.api.Reply.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A limit that all callers share. There is one rule: <b>a party leaves free an eighth of what it has</b>. So one party alone gets eight
 * ninths, and the next party still finds room. Parties that keep asking for more end up with equal parts. Nobody has to know how many
 * parties there are. Switches divide their buffers in this way (dynamic thresholds, by Choudhury and Hahne).
 *
 * <p>Beyond the limit there is a reserve of an eighth, with the same rule. It is for operators, and for requests that must not fail
 * because of others, such as those that give something back.
 *
 * <p>Not thread-safe.
 */
public final class Shares {
    private static final int EIGHTH = 8;

    private final Pool common = new Pool();
    private final Pool reserve = new Pool();

    /** An unused limit. */
    public Shares(long limit) {
        limit(limit);
    }

    /** How much of a limit a party must leave free if it has {@code own}. For amounts that are counted elsewhere. */
    public static long leftBy(long own) {
        return own / EIGHTH;
    }

    /** The reserve beyond {@code limit}. For amounts that are counted elsewhere. */
    public static long reserveOf(long limit) {
        return limit / EIGHTH;
    }

    /** Changes the limit. A smaller one takes nothing away. */
    public void limit(long limit) {
        common.limit = limit;
        reserve.limit = reserveOf(limit);
    }

    /** The limit, without the reserve. */
    public long limit() {
        return common.limit;
    }

    /** What all parties have together. */
    public long used() {
        return common.used + reserve.used;
    }

    /** What each party has, and all together, as uses of {@code quota}. Only what {@code principal} has, unless that is null. */
    public List<Use> uses(String quota, @Nullable String principal) {
        Map<Party, Long> all = new HashMap<>(common.byParty);
        reserve.byParty.forEach((party, amount) -> all.merge(party, amount, Long::sum));
        List<Use> uses = new ArrayList<>();
        if (principal == null) {
            uses.add(new Use(quota, Use.ALL, "", used()));
        }
        all.forEach((party, amount) -> {
            if (principal == null || party.is(principal)) {
                uses.add(party.using(quota, amount));
            }
        });
        return uses;
    }

    /** An empty part, for one request or connection of {@code party}. */
    public Part part(Party party) {
        return new Part(party);
    }

    /** What one request or connection has. */
    public final class Part {
        private final Party party;
        private long ofCommon;
        private long ofReserve;

        private Part(Party party) {
            this.party = party;
        }

        /** Whose part this is. */
        public Party party() {
            return party;
        }

        /** Takes more if the party may have it. Only an operator gets it from the reserve. */
        public boolean take(long amount) {
            return take(amount, false);
        }

        /** Takes more if the party may have it. An operator, or anyone if {@code isUrgent}, may also get it from the reserve. */
        public boolean take(long amount, boolean isUrgent) {
            if (common.fits(party, ofCommon, amount)) {
                force(amount);
                return true;
            }
            boolean mayUseReserve = (isUrgent || party.kind() == Party.Kind.OPERATOR) && reserve.limit > 0;
            if (mayUseReserve && reserve.fits(party, ofReserve, amount)) {
                reserve.add(party, amount);
                ofReserve += amount;
                return true;
            }
            return false;
        }

        /** Counts an amount that cannot be refused. */
        public void force(long amount) {
            common.add(party, amount);
            ofCommon += amount;
        }

        /** Gives back some of this part. */
        public void give(long amount) {
            long toReserve = Math.min(amount, ofReserve);
            reserve.add(party, -toReserve);
            ofReserve -= toReserve;
            force(toReserve - amount);
        }

        /** Gives back all of this part. */
        public void giveAll() {
            give(amount());
        }

        /** The size of this part. */
        public long amount() {
            return ofCommon + ofReserve;
        }

        /** Whether some of this part is from the reserve. */
        public boolean isOfReserve() {
            return ofReserve > 0;
        }
    }

    private static final class Pool {
        /** Never has a party with nothing. */
        private final Map<Party, Long> byParty = new HashMap<>();

        private long limit;
        private long used;

        /** Any amount fits into an empty pool, so that nothing is too large for ever. */
        boolean fits(Party party, long ofPart, long amount) {
            long own = party.isKnown() ? byParty.getOrDefault(party, 0L) : ofPart;
            return used == 0 || used + amount + leftBy(own + amount) <= limit;
        }

        void add(Party party, long amount) {
            used += amount;
            if (amount != 0 && party.isKnown()) {
                byParty.merge(party, amount, (had, more) -> had + more == 0 ? null : had + more);
            }
        }
    }
}
