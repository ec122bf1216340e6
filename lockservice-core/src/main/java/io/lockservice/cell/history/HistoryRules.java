package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Hash64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Which names keep a history, and how much. A rule stays if its directory is deleted, because that is when it is needed most. */
public final class HistoryRules implements Table {
    /** The maximum number of rules. All of them fit into one reply, even with the longest names. */
    public static final int MAX = 2_000;

    private final TreeMap<Name, HistoryRule> rules = new TreeMap<>();
    private final HistoryScope scope;
    private boolean hasBegun;
    private long sum;
    private long heapBytes;

    HistoryRules(HistoryScope scope) {
        this.scope = scope;
    }

    /** Whether the cell has got its first rules. */
    public boolean hasBegun() {
        return hasBegun;
    }

    public void begin() {
        hasBegun = true;
    }

    /** Instances change all the time, and an old znode would lack its ACL and its versions. */
    public static boolean canKeep(Name name) {
        return !name.isIn(Name.SERVICES) && !name.isIn(Name.ZNODES);
    }

    /** Adds or replaces a rule. */
    public void put(HistoryRule rule) {
        remove(rule.name());
        rules.put(rule.name(), rule);
        scope.addRule(rule.name());
        count(rule, 1);
    }

    void remove(Name name) {
        HistoryRule gone = rules.remove(name);
        if (gone != null) {
            count(gone, -1);
        }
    }

    private void count(HistoryRule rule, int sign) {
        sum += sign * hash(rule);
        heapBytes += sign * (80L + ObjectSizes.of(rule.name()));
    }

    /** Whether there is a rule of exactly this name. */
    public boolean has(Name name) {
        return rules.containsKey(name);
    }

    public int size() {
        return rules.size();
    }

    /** The deepest rule at or above {@code name}, or null if there is none. Many writes ask, so this copies few names. */
    public @Nullable HistoryRule ruleFor(Name name) {
        Map.Entry<Name, HistoryRule> before = rules.floorEntry(name);
        if (before == null) {
            return null;
        } else if (before.getKey().equals(name) || before.getKey().isAbove(name)) {
            return canKeep(name) ? before.getValue() : null;
        }
        // A rule above the name sorts before that one, so its name is a part of what the two have in common.
        String path = name.path();
        String other = before.getKey().path();
        int common = 0;
        while (common < other.length() && path.charAt(common) == other.charAt(common)) {
            common++;
        }
        return canKeep(name) ? ruleFor(new Name(path.substring(0, path.lastIndexOf('/', common)))) : null;
    }

    /** How many earlier versions a name keeps. */
    public int versionsFor(Name name) {
        HistoryRule rule = ruleFor(name);
        return rule == null ? 0 : rule.versions();
    }

    /** All rules, in name order. */
    public List<HistoryRule> all() {
        return List.copyOf(rules.values());
    }

    /** Until the history begins, the digest is that of versions without one. */
    @Override
    public long sum() {
        return hasBegun ? sum + 1 : 0;
    }

    @Override
    public long recomputedSum() {
        return hasBegun ? rules.values().stream().mapToLong(HistoryRules::hash).sum() + 1 : 0;
    }

    private static long hash(HistoryRule rule) {
        return new Hash64()
                .add("history")
                .add(rule.name().path())
                .add(rule.versions())
                .add(rule.keepMs())
                .value();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
