package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Reply;
import io.lockservice.tolerance.Spares;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SparesTest {
    private static final String NO = "the cell could not write without replica ";

    /** Pairs of a replica and one that it does not hear. */
    private final Set<List<Integer>> deaf = new HashSet<>();

    private final Set<Integer> silent = new HashSet<>();
    private final Set<Integer> low = new HashSet<>();

    private Reply.CellState cell(int size) {
        List<Integer> ids = IntStream.rangeClosed(1, size).boxed().toList();
        List<Reply.ReplicaState> replicas = ids.stream()
                .map(id -> new Reply.ReplicaState(
                        id, "h", 1, 1, "follower", !silent.contains(id), 9, 9, 0, 0, low.contains(id)))
                .toList();
        List<Reply.ReplicaHealth> health = ids.stream()
                .map(id -> new Reply.ReplicaHealth(
                        id,
                        "",
                        0,
                        ids.stream()
                                .map(from -> new Reply.Link(from, !deaf.contains(List.of(id, from)), 1))
                                .toList()))
                .toList();
        return new Reply.CellState(replicas, 0, 0, 0, 0, null, health);
    }

    @Test
    void followersThatCannotReplaceTheLeaderAreNoSpares() {
        deaf.add(List.of(2, 3));
        Spares spares = new Spares(cell(3));
        assertEquals(0, spares.faultTolerance());
        assertEquals(NO + "1: replica 2 does not hear replica 3", spares.riskOfStopping(1));
        assertEquals("", spares.riskOfStopping(2));
        assertEquals(2, new Spares(cell(5)).faultTolerance(), "any third replica can lead both");
    }

    @Test
    void onlyTheSilentReplicaOfThreeMayStop() {
        silent.add(3);
        assertEquals(NO + "2: replica 3 does not answer the leader", new Spares(cell(3)).riskOfStopping(2));
        assertEquals("", new Spares(cell(3)).riskOfStopping(3));
        assertEquals("", new Spares(cell(5)).riskOfStopping(2));
    }

    @Test
    void aSmallCellHasNoSpare() {
        assertEquals(NO + "1: a cell needs three voters to spare one", new Spares(cell(2)).riskOfStopping(1));
    }

    @Test
    void aLowDiskCountsOnlyIfTheCellRefusesToGrowAnyway() {
        low.add(3);
        assertEquals(0, new Spares(cell(3)).faultTolerance());
        assertEquals(NO + "2: replica 3 has a nearly full disk", new Spares(cell(3)).riskOfStopping(2));
        low.add(1);
        assertEquals("", new Spares(cell(3)).riskOfStopping(1));
    }

    @Test
    void aLeaderOfAnEarlierVersionTellsWhoAnswers() {
        assertEquals("", new Spares(cell(3).withHealth(null)).riskOfStopping(1));
        silent.add(2);
        assertEquals(
                NO + "1: replica 2 does not answer the leader", new Spares(cell(3).withHealth(null)).riskOfStopping(1));
    }

    /** Compares the tolerance with a search through all sets of replicas. */
    @Test
    void afterAnyToleratedStopsOneReplicaHasAMajority() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 2_000; round++) {
            int size = 3 + random.nextInt(5);
            deaf.clear();
            for (int cuts = random.nextInt(2 * size); cuts > 0; cuts--) {
                int id = random.nextInt(size);
                deaf.add(List.of(1 + id, 1 + (id + 1 + random.nextInt(size - 1)) % size));
            }
            int tolerance = new Spares(cell(size)).faultTolerance();
            for (int stopped = 1; stopped < 1 << size; stopped++) {
                assertTrue(Integer.bitCount(stopped) > tolerance || hasMajority(size, stopped), deaf::toString);
            }
        }
    }

    private boolean hasMajority(int size, int stopped) {
        List<Integer> left = IntStream.rangeClosed(1, size)
                .filter(id -> (stopped >> (id - 1) & 1) == 0)
                .boxed()
                .toList();
        return left.stream()
                .anyMatch(leader -> left.stream()
                                .filter(id ->
                                        !deaf.contains(List.of(id, leader)) && !deaf.contains(List.of(leader, id)))
                                .count()
                        > size / 2);
    }
}
