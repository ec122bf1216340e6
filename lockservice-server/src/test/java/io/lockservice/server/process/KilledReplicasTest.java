package io.lockservice.server.process;

import io.lockservice.process.CellProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills replicas under load. No acknowledged write is lost, and the cell continues. */
@Tag("long")
final class KilledReplicasTest {
    @Test
    void twoLeadersAreKilledAndThenAllReplicasAtOnce(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            cell.awaitAllCaughtUp();
            Workload workload = new Workload(cell);
            workload.start();
            for (int round = 0; round < 2; round++) {
                workload.awaitMore(200);
                int leader = cell.awaitLeader(0);
                cell.kill(leader);
                cell.awaitLeader(leader);
                workload.awaitMore(200);
                cell.start(leader);
                cell.awaitAllCaughtUp();
            }

            workload.awaitMore(200);
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                cell.process(id).destroyForcibly();
            }
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                cell.kill(id);
            }
            cell.startAll();
            workload.awaitMore(400);
            cell.awaitAllCaughtUp();
            workload.finish();
        }
    }
}
