package io.lockservice.server.backup;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;

import io.lockservice.cell.CommandFailed;
import io.lockservice.cell.command.Command;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.checkpoint.StateFromBackup;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.Invocation;
import io.lockservice.server.storage.OfflineDataReader;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.text.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The command {@code backup}, which makes a backup of an earlier state from the data directory of a stopped replica. Blocks.
 *
 * <p>A restore ends all sessions and finishes large changes, which can meet the bug that has stopped the cell. So this class rehearses
 * those steps, and writes no backup if they fail.
 */
public final class OfflineBackup {
    private final OfflineDataReader data;
    private final Consumer<String> out;

    private OfflineBackup(OfflineDataReader data, Consumer<String> out) {
        this.data = data;
        this.out = line -> out.accept(ControlCharacters.escaped(line));
    }

    /**
     * Does what is asked, and passes the report to {@code out} line by line.
     *
     * @throws BackupRefused if the directory does not have the state, or the backup cannot go where it should
     * @throws CommandFailed if a command throws before the point that the operator has named
     * @throws io.lockservice.server.storage.DataDirectoryException if the directory cannot be used
     */
    public static void run(Invocation.Backup asked, Consumer<String> out) throws IOException {
        CellConfig config = asked.config();
        Integer limit = config == null ? null : config.settings().getInt(FILES_MAX_CONTENT_BYTES);
        try (OfflineDataReader data = OfflineDataReader.open(asked.data(), limit)) {
            OfflineBackup command = new OfflineBackup(data, out);
            Path to = asked.to();
            if (to == null) {
                command.list(1, "The log has ");
            } else {
                command.backUp(cut(asked), to, directoryOf(to, asked.data()));
            }
        }
    }

    private static BackupCutoff cut(Invocation.Backup asked) {
        Long slot = asked.beforeSlot();
        Instant time = asked.beforeTime();
        return new BackupCutoff(
                slot == null ? BackupCutoff.NONE : slot, time == null ? BackupCutoff.NONE : time.toEpochMilli());
    }

    private static Path directoryOf(Path to, Path data) throws IOException {
        Path directory = to.toAbsolutePath().getParent();
        if (directory == null || Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
            throw new BackupRefused(to + " exists; name a new file with --to");
        } else if (!Files.isDirectory(directory)) {
            throw new BackupRefused("there is no directory " + directory + "; make it, or name another file with --to");
        } else if (directory.toRealPath().startsWith(data.toRealPath())) {
            throw new BackupRefused(to + " is in the data directory; name a file outside it with --to");
        }
        return directory;
    }

    private void backUp(BackupCutoff cut, Path to, Path directory) throws IOException {
        Written backup;
        try {
            backup = write(cut.stateIn(data), to, directory);
        } catch (CommandFailed failed) {
            if (!cut.equals(BackupCutoff.END)) {
                throw failed;
            }
            // The command has spoiled the state, so the state before its slot is computed again.
            backup = write(new BackupCutoff(failed.slot(), BackupCutoff.NONE).stateIn(data), to, directory);
        }
        try {
            list(backup.slot() + 1, "The backup leaves out ");
        } finally {
            // The file exists, so the operator needs its warnings.
            backup.lines().forEach(out);
        }
    }

    /** Keeps no state, so that the heap has room for the next one. */
    private record Written(long slot, List<String> lines) {}

    private Written write(RestoredCheckpoint state, Path to, Path directory) throws IOException {
        long timeMs = state.state().timeMs();
        String wrote =
                "Wrote " + to + ": cell '" + data.cell() + "' before slot " + (state.slot() + 1) + ", at revision "
                        + state.state().revision() + (timeMs == 0 ? "" : " and " + LoggedWrite.time(timeMs)) + ".";
        List<String> lines = warnings(state.state().pendingWork().begun());
        // Only its owner can enter this directory, which protects the file until it is private itself.
        Path draft = Files.createTempDirectory(directory, ".backup-");
        try {
            CheckpointStore store = CheckpointStore.open(draft, data.cell(), Integer.MAX_VALUE);
            Path file = store.fileOf(store.take(new Checkpoint(
                    state.slot(), state.configuration(), state.state().snapshot())));
            tryRestore(state, lines);
            DurableFiles.move(file, to);
        } finally {
            DurableFiles.deleteAll(draft);
        }
        lines.add(wrote);
        return new Written(state.slot(), lines);
    }

    /** A restore applies commands of its own, which can meet the same fault. The operator must learn that while the log still exists. */
    private static void tryRestore(RestoredCheckpoint state, List<String> warnings) {
        try {
            StateFromBackup.of(state, state.configuration(), StateFromBackup.earliestUnixMs(state));
        } catch (CommandFailed failed) {
            throw new BackupRefused(("that state could not be restored, so name an earlier slot: " + failed.getMessage()
                            + ". " + String.join(" ", warnings))
                    .strip());
        }
    }

    private List<String> warnings(List<Command.Client> begun) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Command.Client change : begun) {
            List<Long> slots = new ArrayList<>();
            LoggedWrites.read(data, 1, write -> {
                if (write.outcome().equals(LoggedWrite.BEGUN) && write.command().equals(change)) {
                    slots.add(write.slot());
                }
            });
            lines.add("WARNING: " + LoggedWrite.asked(change.call().request(), null)
                    + " has begun before that point, and a restore finishes it. "
                    + (slots.isEmpty()
                            ? "The log does not reach back to its beginning."
                            : "To leave it out, use --before-slot " + slots.getFirst() + "."));
        }
        return lines;
    }

    private void list(long fromSlot, String subject) throws IOException {
        LoggedWrites writes = LoggedWrites.read(data, fromSlot, write -> out.accept(write.line()));
        out.accept(subject + writes.extent() + ".");
        writes.notes().forEach(out);
        data.damage().forEach(out);
    }
}
