package io.lockservice.cell.table;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.request.NameRange;
import io.lockservice.wire.Hash64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether the ACLs are strict, and the rules that give ACLs to names. The ACLs of a node go with the node. A rule stays, so nobody can
 * get rid of it by deleting a directory, or get around it by creating one first.
 */
public final class AclRules implements Table {
    /** The maximum number of rules. All of them fit into one reply, even with the longest names. */
    public static final int MAX = 2_000;

    private final TreeMap<Name, Acl> rules = new TreeMap<>();

    /** The number of rules for names in each directory. Only looked up, never iterated. */
    private final Map<Name, Integer> directories = new HashMap<>();

    private boolean isStrict;
    private long sum;
    private long heapBytes;

    /** See {@link io.lockservice.api.Request.CloseCell}. */
    public boolean hasStrictAcls() {
        return isStrict;
    }

    /** Makes the ACLs strict for ever. */
    public void makeStrict() {
        isStrict = true;
    }

    /** Adds or replaces a rule. */
    public void put(NamedAcls rule) {
        remove(rule.name());
        Acl acl = Acl.of(rule);
        rules.put(rule.name(), acl);
        count(rule.name(), acl, 1);
    }

    /** Removes a rule. Returns whether there was one. */
    public boolean remove(Name rule) {
        Acl gone = rules.remove(rule);
        if (gone != null) {
            count(rule, gone, -1);
        }
        return gone != null;
    }

    private void count(Name rule, Acl acl, int sign) {
        sum += sign * hash(rule, acl);
        heapBytes += sign * (120 + 2L * ObjectSizes.of(rule) + acl.heapBytes());
        Name directory = rule.parent();
        if (directory != null) {
            directories.merge(directory, sign, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Whether there is a rule of this name, or room for one. */
    public boolean hasRoomFor(Name rule) {
        return rules.size() < MAX || rules.containsKey(rule);
    }

    public boolean isEmpty() {
        return rules.isEmpty();
    }

    /** Whether a rule is for names directly in {@code directory}. */
    public boolean isAnyIn(Name directory) {
        return directories.containsKey(directory);
    }

    /** The rule for exactly this name, else the one with the longest prefix of it; null if there is none. */
    public @Nullable Name ruleFor(Name name) {
        if (rules.isEmpty()) {
            return null;
        } else if (rules.containsKey(name)) {
            return name;
        }
        Name directory = name.parent();
        // A team whose names begin with "a" must not get the files of all ACLs.
        if (directory == null || !isAnyIn(directory) || isAclDirectory(name)) {
            return null;
        }
        int longest = Math.min(name.path().length(), directory.path().length() + Name.MAX_COMPONENT_BYTES);
        for (int end = longest; end > directory.path().length(); end--) {
            Name prefix = new Name(name.path().substring(0, end) + NameRange.ANY_END);
            if (rules.containsKey(prefix)) {
                return prefix;
            }
        }
        return null;
    }

    /** The directory from which a new node of this name gets its ACLs; null for the root, and if a rule gives them. */
    public @Nullable Name sourceOf(Name name) {
        return ruleFor(name) == null ? name.shallowParent() : null;
    }

    /** Those of the nodes below {@code top} that are not under a rule of their own. */
    public List<Name> withoutOwnRule(Name top, List<Name> names) {
        return names.stream().filter(name -> !hasRuleBetween(name, top)).toList();
    }

    private boolean hasRuleBetween(Name name, Name top) {
        for (Name at = name; at != null && !at.equals(top) && !at.isAbove(top); at = at.shallowParent()) {
            if (ruleFor(at) != null) {
                return true;
            }
        }
        return false;
    }

    /** The ACLs of a new node in a directory with the ACLs {@code above}. */
    public Acl inherited(Name name, Acl above) {
        Name rule = ruleFor(name);
        if (rule != null) {
            return rules.getOrDefault(rule, above);
        }
        return isStrict && isAclDirectory(name) ? Acl.of(above.read(), null, null) : above;
    }

    private static boolean isAclDirectory(Name name) {
        return name.isIn(NamedAcls.DIRECTORY) && name.depth() == 1;
    }

    /** The rules for names at any depth below {@code directory}. */
    public Stream<Name> below(Name directory) {
        String start = directory.path() + "/";
        return rules.tailMap(directory, false).keySet().stream()
                .takeWhile(rule -> rule.path().startsWith(directory.path()))
                .filter(rule -> rule.path().startsWith(start));
    }

    /** All rules, in name order. */
    public List<NamedAcls> all() {
        return rules.entrySet().stream()
                .map(each -> each.getValue().at(each.getKey()))
                .toList();
    }

    /** A cell without strict ACLs and without rules has the digest of versions that know neither. */
    @Override
    public long sum() {
        return sum + hashOfStrict();
    }

    @Override
    public long recomputedSum() {
        return hashOfStrict()
                + rules.entrySet().stream()
                        .mapToLong(each -> hash(each.getKey(), each.getValue()))
                        .sum();
    }

    private long hashOfStrict() {
        return isStrict ? new Hash64().add("closed").value() : 0;
    }

    private static long hash(Name rule, Acl acl) {
        return acl.addTo(new Hash64().add("rule").add(rule.path())).value();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
