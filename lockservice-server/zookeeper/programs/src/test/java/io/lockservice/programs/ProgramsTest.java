package io.lockservice.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Waiting;
import io.lockservice.programs.Ensemble.Security;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Each program goes through the same faults while a client writes to it. */
final class ProgramsTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
    void kafka() throws Exception {
        try (CellEnsemble cell = new CellEnsemble(directory, Security.NONE);
                Program program = new Kafka(directory, cell.connectString())) {
            survivesFaults(cell, program);
        }
    }

    @Test
    void patroni() throws Exception {
        try (CellEnsemble cell = new CellEnsemble(directory, Security.NONE);
                Program program = new Patroni(directory, cell.connectString())) {
            survivesFaults(cell, program);
        }
    }

    @Test
    void clickHouse() throws Exception {
        try (CellEnsemble cell = new CellEnsemble(directory, Security.NONE);
                Program program = new ClickHouse(directory, cell.zooKeeperPorts())) {
            survivesFaults(cell, program);
        }
    }

    private void survivesFaults(CellEnsemble cell, Program program) throws Exception {
        tell(program.getClass().getSimpleName() + " starts; the logs are in " + directory);
        cell.start();
        for (int node : Program.NODES) {
            program.start(node);
        }
        Waiting.await("the place for the numbers is created").ignoreExceptions().untilAsserted(program::prepare);
        Waiting.await("the nodes are in sync").ignoreExceptions().until(program::isInSync);

        Writer writer = new Writer(program);
        try (writer) {
            writer.awaitWriteAfter(Duration.ZERO);
            int frozen = failCell(cell, program, writer);
            int killed = failOver(program, writer);
            cell.thaw(frozen);
            program.start(killed);
            tell("replica " + frozen + " is thawed, and node " + killed + " starts again");
            Waiting.await("the nodes are in sync again").ignoreExceptions().until(program::isInSync);
            writer.awaitWriteAfter(Duration.ZERO);
        }

        for (int node : Program.NODES) {
            Waiting.await("node " + node + " has all numbers")
                    .ignoreExceptions()
                    .untilAsserted(() -> assertEachOnce(writer.acknowledged(), program.read(node)));
        }
        tell("both nodes have all " + writer.summary());
    }

    /** Kills the cell's leader, brings it back, and freezes a replica. Returns that replica, which is still frozen. */
    private static int failCell(CellEnsemble cell, Program program, Writer writer) throws Exception {
        Map<String, Long> sessions = cell.owners(program.lastingZnodes());

        // A fault of a replica to which no node is connected would show little.
        int leader = cell.busiest();
        cell.makeLeader(leader);
        cell.kill(leader);
        tell("the cell's leader, replica " + leader + ", is killed");
        // A session that the fault has cost would end only after its timeout.
        writer.awaitWriteAfter(program.sessionTimeout());
        program.administer("after_kill");
        assertEquals(sessions, cell.owners(program.lastingZnodes()), "the sessions after the leader was killed");
        cell.restart(leader);

        int frozen = cell.busiest();
        cell.freeze(frozen);
        tell("replica " + frozen + " is frozen");
        writer.awaitWriteAfter(program.sessionTimeout());
        program.administer("after_freeze");
        assertEquals(sessions, cell.owners(program.lastingZnodes()), "the sessions after a replica was frozen");
        return frozen;
    }

    /** Kills the node that leads, and waits until the other one does its work. Returns the killed node. */
    private static int failOver(Program program, Writer writer) throws Exception {
        Waiting.await("the nodes are in sync before one fails")
                .ignoreExceptions()
                .until(program::isInSync);
        Waiting.await("exactly one node leads").ignoreExceptions().until(() -> program.leads(1) != program.leads(2));
        int leader = program.leads(1) ? 1 : 2;
        int other = leader == 1 ? 2 : 1;
        program.kill(leader);
        tell("node " + leader + ", which leads, is killed");
        Waiting.await("node " + other + " takes over").ignoreExceptions().until(() -> program.leads(other));
        tell("node " + other + " leads");
        writer.awaitWriteAfter(Duration.ZERO);
        program.administer("after_failover");
        return leader;
    }

    /** A number that was not acknowledged may be stored too. */
    private static void assertEachOnce(Set<Long> acknowledged, List<Long> stored) {
        Set<Long> distinct = new HashSet<>(stored);
        Set<Long> lost = new TreeSet<>(acknowledged);
        lost.removeAll(distinct);
        assertEquals(Set.of(), lost, "acknowledged numbers that are lost");
        assertEquals(distinct.size(), stored.size(), "the count of stored numbers, with those that are there twice");
    }

    /** With the time, so that the step can be found in the logs. */
    private static void tell(String step) {
        System.out.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), step);
    }
}
