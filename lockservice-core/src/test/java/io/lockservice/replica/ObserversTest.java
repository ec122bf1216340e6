package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.DiskSpace;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.tolerance.Spares;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cell of three voters and the observers 4 and 5. */
final class ObserversTest {

    private final ScriptedCell cell = new ScriptedCell(3);

    @BeforeEach
    void start() {
        cell.startAll();
        for (int id : List.of(4, 5)) {
            cell.newcomer(id).start();
            change(new Request.AddObserver(address(id)));
        }
        cell.run(4_000);
    }

    private static Request.AddReplica address(int id) {
        return new Request.AddReplica(id, "replica-" + id, 1, 1);
    }

    private void change(Request request) {
        assertEquals(new Reply.Done(), cell.replica(1).call(request));
    }

    private ProblemCode refusal(int through, Request request) {
        return assertInstanceOf(Reply.Failed.class, cell.replica(through).call(request))
                .problem()
                .code();
    }

    private Reply.CellState described() {
        return (Reply.CellState) cell.leader().call(new Request.GetCell());
    }

    @Test
    void anObserverServesAndDoesNotCount() {
        cell.replica(4).write("a", "one");
        assertEquals("one", cell.replica(5).read("a"));
        assertEquals(1, described().faultTolerance());
        assertEquals(ProblemCode.REPLICA_UNAVAILABLE, refusal(1, new Request.MoveLeader(4)));

        cell.separate(cell.leader().id(), 4, 5);
        cell.run(3_000);
        assertEquals(ProblemCode.NO_LEADER, refusal(4, ScriptedReplica.writing("b", new byte[1])));
    }

    @Test
    void silentObserversHoldNothingUp() {
        cell.separate(4, 5);
        cell.run(4_000);
        assertEquals(1, described().faultTolerance());
        assertEquals("", new Spares(described()).riskOfStopping(2));
        assertEquals(ProblemCode.REPLICA_UNAVAILABLE, refusal(1, new Request.SetVote(4, true)));
        change(new Request.RemoveReplica(3, false));
        change(address(6));
    }

    @Test
    void aSmallObserverLowersNoLimitAndMustStop() {
        cell.leader().give(new Input.HeapLimit(3 << 20));
        cell.replica(4).give(new Input.HeapLimit(1));
        cell.run(3_000);
        cell.leader().write("a", "one");
        assertEquals(3 << 20, cell.leader().running().state().heapLimitBytes());
        assertTrue(cell.replica(4).running().hasOutgrownHeap());
        assertFalse(cell.replica(5).running().hasOutgrownHeap());
        assertEquals(ProblemCode.REPLICA_UNAVAILABLE, refusal(1, new Request.SetVote(4, true)));
    }

    @Test
    void anObserverWithoutDiskSpaceGetsNoVote() {
        cell.replica(4).give(new Input.DiskRoomChanged(DiskSpace.LOW));
        cell.run(1_000);
        assertEquals(ProblemCode.REPLICA_UNAVAILABLE, refusal(1, new Request.SetVote(4, true)));
    }

    private static Cluster withListedObserver() {
        Cluster sites =
                new Cluster(Conditions.calm(3).withSpares(1), 1, ProductionReplica::new, new Observer() {}, Trace.OFF);
        sites.hosts().forEach(host -> host.listObserver(4));
        sites.hosts().forEach(Host::start);
        sites.run(4_000);
        return sites;
    }

    @Test
    void emptyVotersFoundNoCellWhileAnObserverHasTheLastCopy() {
        Cluster sites = withListedObserver();
        sites.hosts().subList(0, 3).forEach(Host::wipe);
        sites.hosts().forEach(Host::start);
        sites.run(30_000);
        assertEquals(0, sites.leader());
        assertTrue(sites.status(1).notReadyReason().contains("waiting for [4]"));

        sites.host(4).wipe();
        sites.host(4).start();
        sites.awaitLeader();
    }

    @Test
    void aVoterRejoinsItsCellWithoutTheObserver() {
        Cluster sites = withListedObserver();
        sites.crash(4);
        Host voter = sites.host(1);
        voter.wipe();
        voter.start();
        sites.run(8_000);
        assertTrue(sites.up(1).configuration().isVoter(1, voter.dataIncarnation()));
        assertTrue(sites.status(1).ready());
    }

    @Test
    void formerVotersWithEmptyDisksAndOldFilesFoundNoSecondCell() {
        Cluster sites = withListedObserver();
        for (int id = 4; id > 0; id--) {
            assertEquals(
                    new Reply.Done(),
                    sites.ask(4, ClientCall.of(new Request.SetVote(id, id == 4)))
                            .reply());
        }
        sites.partition(4);
        for (Host former : sites.hosts().subList(0, 3)) {
            former.wipe();
            former.start();
        }
        sites.run(30_000);
        sites.heal();
        sites.run(15_000);
        assertEquals(List.of(4), sites.up(1).configuration().voters());
    }

    @Test
    void theVotesMoveOneAtATimeAndTheLastOneStays() {
        cell.leader().write("a", "one");
        change(new Request.SetVote(4, true));
        change(new Request.SetVote(1, false));
        change(new Request.SetVote(5, true));
        for (int id : List.of(2, 3, 4)) {
            change(new Request.SetVote(id, false));
        }
        assertEquals(ProblemCode.QUORUM_AT_RISK, refusal(1, new Request.SetVote(5, false)));
        cell.run(5_000);
        assertEquals(5, cell.leader().id());
        assertEquals(List.of(5), cell.leader().running().configuration().voters());
        assertEquals("one", cell.replica(2).read("a"));
    }
}
