package io.lockservice.tolerance;

import io.lockservice.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which replicas a cell can do without. A cell writes as long as one voter can lead a majority: these voters have no problem, and
 * each of them and the leader hear each other. A voter with a nearly full disk does not count, because the cell would refuse to grow.
 */
public final class Spares {
    /** The problem of a replica from which the leader gets no answer. */
    public static final String SILENT = "does not answer the leader";

    private final Map<Integer, Reply.ReplicaState> voters = new TreeMap<>();
    private final Map<Integer, Reply.ReplicaHealth> health = new TreeMap<>();
    private final Set<Integer> observers = new TreeSet<>();
    private final int majority;

    /** For the cell as its leader has described it. */
    public Spares(Reply.CellState cell) {
        this(cell.replicas().stream().filter(Reply.ReplicaState::votes).toList(), cell.health());
        cell.replicas().stream().filter(Reply.ReplicaState::observes).forEach(each -> observers.add(each.id()));
    }

    /** For these voters. {@code told} is null if the leader is too old to tell their health. */
    public Spares(List<Reply.ReplicaState> voting, @Nullable List<Reply.ReplicaHealth> told) {
        voting.forEach(each -> voters.put(each.id(), each));
        if (told != null) {
            told.forEach(each -> health.put(each.id(), each));
        }
        majority = voters.size() / 2 + 1;
    }

    /**
     * How many voters may stop, whichever they are. That is N if more than N voters could lead a majority with N followers to spare: one
     * of them is left, and it loses at most N.
     */
    public int faultTolerance() {
        List<Integer> able = able(false, 0);
        List<Integer> spares =
                able.stream().map(id -> ledBy(id, able) - majority).sorted().toList();
        int tolerance = 0;
        while (tolerance + 1 < spares.size() && spares.get(spares.size() - tolerance - 2) > tolerance) {
            tolerance++;
        }
        return tolerance;
    }

    /** Why {@code replica} must not stop now. Empty if it may. */
    public String riskOfStopping(int replica) {
        // If the cell refuses to grow already, an operator must be able to restart a replica with a larger disk.
        boolean lowDisksCount = !hasRoomyMajority();
        List<Integer> left = able(lowDisksCount, replica);
        if (canWrite(left) || observers.contains(replica)) {
            return "";
        }
        List<String> reasons = new ArrayList<>();
        for (int id : voters.keySet()) {
            if (id != replica && !left.contains(id)) {
                reasons.add("replica " + id + " " + problemOf(id, lowDisksCount));
            }
        }
        for (int id : left) {
            left.stream()
                    .filter(other -> !hears(id, other))
                    .forEach(other -> reasons.add("replica " + id + " does not hear replica " + other));
        }
        if (voters.size() - 1 < majority) {
            reasons.add("a cell needs three voters to spare one");
        }
        return "the cell could not write without replica " + replica + ": " + String.join(", and ", reasons);
    }

    /** Whether the cell can write without its nearly full disks. */
    public boolean hasRoomyMajority() {
        return canWrite(able(false, 0));
    }

    /** Whether {@code replica} could lead now, without the loss of a follower that counts. */
    public boolean canLead(int replica) {
        List<Integer> able = able(false, 0);
        return able.contains(replica) && able.size() >= majority && ledBy(replica, able) == able.size();
    }

    private boolean canWrite(List<Integer> able) {
        return able.stream().anyMatch(id -> ledBy(id, able) >= majority);
    }

    private List<Integer> able(boolean lowDisksCount, int without) {
        return voters.keySet().stream()
                .filter(id -> id != without && problemOf(id, lowDisksCount).isEmpty())
                .toList();
    }

    private String problemOf(int id, boolean lowDisksCount) {
        Reply.ReplicaState state = voters.get(id);
        Reply.ReplicaHealth told = health.get(id);
        if (state == null || !state.reachable() || state.chosenSlot() < 0) {
            return SILENT;
        } else if (told != null && !told.problem().isEmpty()) {
            return told.problem();
        }
        return state.diskLow() && !(lowDisksCount && told != null) ? "has a nearly full disk" : "";
    }

    /** The number of voters that {@code leader} could use, itself among them. */
    private int ledBy(int leader, List<Integer> able) {
        return (int) able.stream()
                .filter(id -> hears(id, leader) && hears(leader, id))
                .count();
    }

    /** A link about which nothing is known counts as working. */
    private boolean hears(int id, int other) {
        Reply.ReplicaHealth told = health.get(id);
        return told == null || told.links().stream().noneMatch(link -> link.from() == other && !link.isHeard());
    }
}
