package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import io.lockservice.server.process.RetryingClient;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All replicas lose power, and their file systems lose what was not synced. No file may be damaged, the cell must start without
 * help, and it must have all that it has acknowledged. Each moment is a {@linkplain Syncs#stopAt series of syncs}, so a test fails
 * if its moment never comes.
 */
@Tag("power")
@Timeout(1_200)
final class PowerLossTest {
    private static final String SEGMENT = "journal/.*\\.journal";
    private static final String CHECKPOINT = "checkpoints/checkpoint.new";
    private static final String INCOMING = "checkpoints/incoming-.*";
    private static final String INSTALLED = "checkpoints in CheckpointStore.install";
    private static final String FILE = "/v1/files/ls/local/kept";
    private static final byte[] FILLER = new byte[250_000];

    /** With so many large files, a checkpoint has several chunks. */
    private static final int FILLERS = 12;

    private final Path directory;
    private final PoweredCell power;
    private final CellProcesses cell;
    private final RetryingClient client;
    private final LedgerLoad load;

    PowerLossTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        power = new PoweredCell(directory);
        cell = power.processes;
        client = new RetryingClient(cell, 1, () -> {});
        load = new LedgerLoad(cell);
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            load.stop();
        } finally {
            power.close();
        }
    }

    @Test
    void duringWrites() throws Exception {
        startUnderLoad();
        for (int id : CellProcesses.ALL) {
            cutUnderLoad(at(id, SEGMENT));
        }
        // The journal begins a new segment.
        cutUnderLoad(at(1, "journal in OpenSegment.create"));
        assertNothingIsLost();
    }

    @Test
    void duringACheckpoint() throws Exception {
        startUnderLoad();
        // The file is written, then renamed, and then the older ones are deleted.
        cutUnderLoad(at(1, CHECKPOINT));
        cutUnderLoad(at(2, "checkpoints in CheckpointStore.take"));
        cutUnderLoad(at(3, CHECKPOINT, "checkpoints in CheckpointStore.keepNewest"));
        // The journal notes where it now begins, and then deletes the segments before that.
        cutUnderLoad(at(1, "journal in FirstSegment.write"));
        cutUnderLoad(at(2, "journal in SegmentRemover.removeBefore"));
        assertNothingIsLost();
    }

    @Test
    void duringATransferToAPeer() throws Exception {
        startUnderLoad();
        // A part has arrived, then the whole file is renamed, and then the journal continues after it.
        for (List<String> moment : List.of(
                at(3, INCOMING, INCOMING), at(3, INCOMING, INSTALLED), at(3, INCOMING, INSTALLED, SEGMENT, SEGMENT))) {
            cell.kill(3);
            load.awaitMore(100);
            List<Path> needed =
                    Stream.concat(segments(1).stream(), segments(2).stream()).toList();
            fillUntil(
                    "the others drop the log that replica 3 needs",
                    () -> needed.stream().noneMatch(Files::exists));
            power.syncs.stopAt(moment);
            cell.start(3);
            Waiting.until("the syncs of " + moment, power::isStopped);
            cutAndGoOn();
        }
        assertNothingIsLost();
    }

    /** Tries each sync of replica 1 on its disk, until the new cell is ready before that sync. */
    @ParameterizedTest(name = "duringTheFirstStart of {0} replicas")
    @ValueSource(ints = {1, 3})
    void duringTheFirstStart(int replicas) throws Exception {
        power.install(replicas);
        // Replicas prepare their directories alone. With several, only the syncs that found the cell are new.
        String counted =
                replicas == 1 ? "data-1(?!/journal/(spare|reserve)).*" : "data-1/(members.new|" + SEGMENT + ")";
        int cuts = 0;
        boolean wasStarting;
        do {
            cuts++;
            power.syncs.stopAt(Collections.nCopies(cuts, counted));
            power.start();
            wasStarting = power.isStopped();
            power.losePower();
            power.start();
            write("after cut " + cuts);
            cell.killAll();
            for (int id = 1; id <= replicas; id++) {
                wipe(id);
            }
        } while (wasStarting);
        assertTrue(cuts > 3, "the start had only " + cuts + " cuts");
    }

    @Test
    void justAfterAWrite() throws Exception {
        startAloneAndWrite();
        power.losePower();
        assertTheCellHasTheWrite();
    }

    @Test
    void justAfterAScheduledBackupAndItsRestore() throws Exception {
        Path backups = power.mount(directory.resolve("backups"));
        startAloneAndWrite();
        cell.kill(1);
        cell.configure("backup: {directory: backups}");
        power.start();
        Waiting.until("the backup is reported", () -> cell.log(1).contains(" is backed up in "));
        cutAndRestoreFrom(backups);
    }

    @Test
    void justAfterAnOfflineBackupAndItsRestore() throws Exception {
        Path backups = power.mount(directory.resolve("backups"));
        startAloneAndWrite();
        cell.signal(1, "TERM");
        cell.awaitExit(1);
        Programs.Result backup =
                cell.run("backup", "--data=" + cell.data(1), "--to=" + backups.resolve("offline.checkpoint"));
        assertEquals(0, backup.status(), backup.output());
        cutAndRestoreFrom(backups);
    }

    @Test
    void aMissingSyncOfARestoredIdentityIsFound() {
        assertFailsWithout(
                "restoring",
                this::justAfterAnOfflineBackupAndItsRestore,
                "DAMAGED  " + DataFile.IDENTITY.in(cell.data(1)));
    }

    @Test
    void aMissingSyncOfTheNameOfABackupIsFound() {
        assertFailsWithout("backups", this::justAfterAScheduledBackupAndItsRestore, "the backup is lost");
    }

    @Test
    void aMissingSyncOfACheckpointIsFound() {
        assertFailsWithout("backups/.*/checkpoint.new", this::justAfterAnOfflineBackupAndItsRestore, "is damaged");
    }

    private void assertFailsWithout(String sync, Executable test, String finding) {
        power.syncs.leaveOut(sync);
        String failure = assertThrows(AssertionError.class, test).toString();
        assertTrue(failure.contains(finding), failure);
    }

    /** The patterns for these files of one replica. */
    private static List<String> at(int id, String... files) {
        return Stream.of(files).map(file -> "data-" + id + "/" + file).toList();
    }

    private void startUnderLoad() throws Exception {
        power.install(CellProcesses.REPLICAS);
        power.start();
        load.start();
        load.awaitMore(200);
    }

    private void cutUnderLoad(List<String> moment) throws Exception {
        power.syncs.stopAt(moment);
        fillUntil("the syncs of " + moment, power::isStopped);
        cutAndGoOn();
    }

    private void cutAndGoOn() throws Exception {
        power.losePower();
        power.start();
        Whole.await(cell);
        load.awaitMore(200);
    }

    /** Large files fill the journal with few requests. */
    private void fillUntil(String what, Callable<Boolean> isDone) throws Exception {
        for (int writes = 0; !isDone.call(); writes++) {
            assertTrue(writes < 1_000, "this never came: " + what);
            load.failIfAClientFailed();
            client.tryOnce("PUT", "/v1/files/ls/local/filler-" + writes % FILLERS, null, FILLER, null);
        }
    }

    private void assertNothingIsLost() throws Exception {
        load.stop();
        load.checkAll();
        load.checkUsed();
        for (int id : CellProcesses.ALL) {
            Whole.awaitSameFiles(cell, id, load.files());
        }
        System.out.println(load);
    }

    private void startAloneAndWrite() throws Exception {
        power.install(1);
        power.start();
        write("acknowledged");
    }

    private void write(String text) throws Exception {
        RetryingClient.Answer answer = client.ask("PUT", FILE, null, text.getBytes(StandardCharsets.UTF_8));
        assertEquals(201, answer.status(), answer::text);
    }

    private void assertTheCellHasTheWrite() throws Exception {
        power.start();
        assertEquals(
                "200 acknowledged", client.ask("GET", FILE, null, new byte[0]).text());
    }

    private void cutAndRestoreFrom(Path backups) throws Exception {
        power.losePower();
        List<Path> found = files(backups, ".checkpoint");
        assertFalse(found.isEmpty(), "the backup is lost");
        wipe(1);
        assertEquals(0, cell.restore(1, found.get(0)), cell.log(1));
        power.losePower();
        assertTheCellHasTheWrite();
        // The first start has made the restored file a checkpoint of the new cell.
        power.losePower();
        assertTheCellHasTheWrite();
    }

    private void wipe(int id) throws IOException {
        for (Path each : files(cell.data(id), "")) {
            DurableFiles.deleteAll(each);
        }
    }

    private List<Path> segments(int id) throws IOException {
        return files(DataFile.JOURNAL.in(cell.data(id)), ".journal");
    }

    private static List<Path> files(Path parent, String ending) throws IOException {
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(each -> each.toString().endsWith(ending)).toList();
        }
    }
}
