package io.lockservice.log;

import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The members of a cell and which of them vote. Immutable.
 *
 * @param members ascending by id, each id once
 */
public record Configuration(List<Member> members) {
    /** Sorts the members and rejects duplicate ids. */
    public Configuration {
        Check.that(members.stream().map(Member::id).distinct().count() == members.size(), "a replica is listed once");
        members = members.stream().sorted(Comparator.comparingInt(Member::id)).toList();
    }

    /** Ids of the voters, ascending. */
    public List<Integer> voters() {
        // Consensus asks for the voters several times for each message.
        // A stream would allocate ten times as much memory as the list.
        List<Integer> ids = new ArrayList<>(members.size());
        for (Member member : members) {
            if (member.voter()) {
                ids.add(member.id());
            }
        }
        return ids;
    }

    /** Ids of all members, ascending. */
    public List<Integer> ids() {
        List<Integer> ids = new ArrayList<>(members.size());
        for (Member member : members) {
            ids.add(member.id());
        }
        return ids;
    }

    /** The member with this id, empty if there is none. */
    public Optional<Member> member(int id) {
        for (Member member : members) {
            if (member.id() == id) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** Whether the replica with this id is a voter. */
    public boolean isVoter(int id) {
        return member(id).filter(Member::voter).isPresent();
    }

    /** Whether the replica with this id is an observer. */
    public boolean isObserver(int id) {
        return member(id).filter(Member::isObserver).isPresent();
    }

    /** Whether the replica with this id is a member with this data directory. */
    public boolean has(int id, long incarnation) {
        for (Member member : members) {
            if (member.is(id, incarnation)) {
                return true;
            }
        }
        return false;
    }

    /** The same replicas without votes, whose data directories are unknown. */
    public Configuration unfounded() {
        return new Configuration(members.stream().map(each -> each.asLearner(0)).toList());
    }

    /**
     * What replica {@code self} assumes of these members until it knows its cell. That can get into a checkpoint, which earlier versions
     * must read, so it has no observer. Nor should one be asked for the log: it may be left from a cell that was restored.
     */
    public Configuration assumedBy(int self) {
        return new Configuration(members.stream()
                .filter(each -> each.id() == self || !each.isObserver())
                .map(each -> new Member(each.id(), 0, false, each.host(), each.bus(), each.http()))
                .toList());
    }

    /** Whether the cell has been bootstrapped: it then has at least one voter. */
    public boolean isBootstrapped() {
        return voterCount() > 0;
    }

    private int voterCount() {
        int found = 0;
        for (int i = 0; i < members.size(); i++) {
            found += members.get(i).voter() ? 1 : 0;
        }
        return found;
    }

    /** A copy that contains {@code member} and no other member with the same id. */
    public Configuration with(Member member) {
        List<Member> next = new ArrayList<>(without(member.id()).members());
        next.add(member);
        return new Configuration(next);
    }

    /** A copy without the member with this id. */
    public Configuration without(int id) {
        return new Configuration(
                members.stream().filter(each -> each.id() != id).toList());
    }

    /**
     * Whether the cell can change from this configuration to {@code next} in one step. At most one voter may be added
     * or removed, so that every majority before the change shares a voter with every majority after it, and at least
     * one voter must remain. A voter that lost its data directory counts as a different voter.
     */
    public boolean canBecome(Configuration next) {
        long gone = members.stream()
                .filter(each -> each.voter() && !next.isVoter(each.id(), each.incarnation()))
                .count();
        long come = next.members.stream()
                .filter(each -> each.voter() && !isVoter(each.id(), each.incarnation()))
                .count();
        return gone + come <= 1 && next.isBootstrapped();
    }

    /** Whether the replica with this id is a voter with this data directory. */
    public boolean isVoter(int id, long incarnation) {
        return has(id, incarnation) && isVoter(id);
    }

    /** Returns the {@code replicas} that are members of both {@code other} and this configuration, with the same data directory. */
    public Set<Integer> sameAsIn(Configuration other, Collection<Integer> replicas) {
        return other.members.stream()
                .filter(each -> replicas.contains(each.id()) && has(each.id(), each.incarnation()))
                .map(Member::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The size of the smallest majority of the voters. */
    public int majority() {
        return voters().size() / 2 + 1;
    }

    /** How many voters can fail before the cell has no majority. */
    public int faultTolerance() {
        return voterCount() - majority();
    }

    /** Whether {@code replicas} contains a majority of the voters. Other members, unknown ids and duplicates do not count. */
    public boolean isQuorum(Collection<Integer> replicas) {
        int count = 0;
        for (Integer voter : voters()) {
            count += replicas.contains(voter) ? 1 : 0;
        }
        return count >= majority();
    }

    /**
     * The largest number that a majority of the voters has reached.
     *
     * @param reached the number that each voter has reached
     * @param nothing the number to assume for a voter that is missing from {@code reached}
     */
    public long reachedByQuorum(Map<Integer, Long> reached, long nothing) {
        List<Integer> voters = voters();
        long[] sorted = new long[voters.size()];
        for (int i = 0; i < sorted.length; i++) {
            sorted[i] = reached.getOrDefault(voters.get(i), nothing);
        }
        Arrays.sort(sorted);
        return sorted[sorted.length - majority()];
    }

    @Override
    public String toString() {
        return Arrays.toString(members.stream()
                .map(each -> each.id() + (each.voter() ? "" : each.isObserver() ? "o" : "?"))
                .toArray());
    }
}
