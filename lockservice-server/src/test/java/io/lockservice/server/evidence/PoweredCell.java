package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.LoopDisk;
import io.lockservice.process.Waiting;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.Verification;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Replicas that lose power together. Each has its own disk, because a sync on a shared one would also save the files of the others. */
final class PoweredCell {
    final Syncs syncs;
    final CellProcesses processes;
    private final List<LoopDisk> disks = new ArrayList<>();
    private List<Integer> ids = List.of();

    PoweredCell(Path directory) throws Exception {
        syncs = new Syncs();
        processes = new CellProcesses(directory, syncs.jvmOption(), "-XX:+UseSerialGC");
    }

    /** Configures one to three replicas, and mounts their disks. */
    void install(int replicas) throws IOException {
        ids = CellProcesses.ALL.subList(0, replicas);
        processes.members(replicas);
        processes.configure("""
                checkpoint: {slots: 100, pastMs: 0}
                journal: {segmentBytes: 16777216}
                disk: {lowBytes: 16777216}
                # Otherwise the leader would send a returning replica the dropped log from its memory.
                paxos: {windowBytes: 1048576}
                """);
        for (int id : ids) {
            mount(processes.data(id));
        }
    }

    /** Mounts another disk that loses power with the cell. */
    Path mount(Path directory) throws IOException {
        disks.add(new LoopDisk(directory));
        return directory;
    }

    /** Starts the replicas, and waits until all are ready or {@linkplain Syncs#stopAt stopped}. */
    void start() throws IOException {
        ids.forEach(processes::start);
        for (int id : ids) {
            Waiting.until(
                    "replica " + id + " is ready",
                    () -> isStopped() || !processes.process(id).isAlive() || isReady(id));
            assertTrue(processes.process(id).isAlive(), processes.log(id));
            assertFalse(Files.exists(processes.data(id).resolve(DataFile.SET_ASIDE.fileName() + 1)), processes.log(id));
        }
    }

    private boolean isReady(int id) throws InterruptedException {
        HttpResponse<byte[]> answer = Whole.get(processes, id, "/health/ready");
        return answer != null && answer.statusCode() == 200;
    }

    boolean isStopped() {
        return syncs.stoppedAt() != null;
    }

    /** Cuts the power, and checks each disk. A start would repair damage from the log or from a peer, and so hide it. */
    void losePower() throws IOException {
        System.out.println("the power fails" + (isStopped() ? " before a sync of " + syncs.stoppedAt() : ""));
        processes.killAll();
        for (LoopDisk disk : disks) {
            disk.losePower();
        }
        syncs.stopAt(List.of());
        for (int id : ids) {
            if (DataFile.IDENTITY.isIn(processes.data(id))) {
                Verification found = Verification.of(processes.data(id));
                assertTrue(found.isSound(), String.join("\n", found.lines()));
            }
        }
    }

    void close() throws Exception {
        try (syncs) {
            processes.killAll();
        } finally {
            disks.forEach(LoopDisk::close);
        }
    }
}
