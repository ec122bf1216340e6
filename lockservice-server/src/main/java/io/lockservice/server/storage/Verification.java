package io.lockservice.server.storage;

import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.checkpoint.CheckpointSummary;
import io.lockservice.server.storage.checkpoint.DamagedCheckpoint;
import io.lockservice.server.storage.files.UnreadableFile;
import io.lockservice.server.storage.journal.JournalCorruption;
import io.lockservice.server.storage.journal.JournalReport;
import io.lockservice.wire.UnknownFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The result of checking every file of a data directory. The check changes nothing, and no process may use the
 * directory meanwhile.
 *
 * @param lines the findings for operators, one line for each file or group of files
 * @param isSound whether no file is damaged or has an unknown format
 */
public record Verification(List<String> lines, boolean isSound) {
    /**
     * Checks all files in {@code directory}.
     *
     * @throws DataDirectoryException if it is not a data directory, or is in use
     * @throws IOException if the disk fails
     */
    public static Verification of(Path directory) throws IOException {
        // A replica that was killed while it moved its data has no identity for the moment.
        if (Stream.of(
                        DataFile.IDENTITY,
                        DataFile.DISTRUSTED,
                        DataFile.REJOINING,
                        DataFile.PUTTING_BACK,
                        DataFile.RESTORING)
                .noneMatch(each -> each.isIn(directory))) {
            throw DataDirectoryException.withoutIdentity(directory);
        }
        DirectoryLock lock = DirectoryLock.acquire(directory);
        try {
            Findings found = new Findings(directory);
            for (DataFile each : DataFile.values()) {
                found.checkOf(each).run(each.in(directory));
            }
            return new Verification(List.copyOf(found.lines), found.sound);
        } finally {
            lock.close();
        }
    }

    /** Checks one file, which may be missing. */
    private interface FileCheck {
        void run(Path file) throws IOException;
    }

    private static final class Findings {
        private final Path data;
        private final List<String> lines = new ArrayList<>();
        private boolean sound = true;
        private long newestSlot;

        Findings(Path data) {
            this.data = data;
        }

        FileCheck checkOf(DataFile kind) {
            return switch (kind) {
                case CHECKPOINTS -> this::checkpoints;
                case JOURNAL -> this::journal;
                case IDENTITY -> this::identity;
                case MEMBERS -> this::members;
                case FIRST_LIMIT, FOLLOWS_FIRST -> this::small;
                case DISTRUSTED -> mark(this::bad, "the data are not trusted; the next start continues without them");
                case RESTORING -> mark(this::bad, "a restore was interrupted; run it again");
                case PUTTING_BACK -> mark(this::good, "a put-back was interrupted; the next start finishes it");
                case REJOINING -> mark(this::good, "data were set aside, and the replica does not vote again yet");
                case DIFFERS ->
                    mark(this::good, "the state differs from that of the majority; the next start replaces it");
                // The replica does not depend on what these contain.
                case LOCK, CLOSED_BY_DEFAULT, AUDIT, ISSUER_KEYS, PAST, SET_ASIDE, STATE_OF_OTHERS, EARLIER_RELEASE ->
                    _ -> {};
            };
        }

        private static FileCheck mark(Consumer<String> finding, String meaning) {
            return file -> {
                if (Files.exists(file)) {
                    finding.accept(file + ": " + meaning);
                }
            };
        }

        private void identity(Path file) throws IOException {
            if (!Files.exists(file)) {
                return;
            }
            try {
                DirectoryIdentity identity = DirectoryIdentity.read(data);
                good(file + ": replica " + identity.replicaId() + " of cell '" + identity.cell() + "'");
                if (identity.restoredSlot() > newestSlot && !isMoving()) {
                    bad(data + ": the checkpoint of slot " + identity.restoredSlot()
                            + " that a restore put here is missing or damaged; restore the backup again");
                }
            } catch (DataDirectoryException broken) {
                bad(file + ": " + broken.getMessage());
            }
        }

        /** Whether the files here may belong to different data. */
        private boolean isMoving() {
            return DataFile.PUTTING_BACK.isIn(data) || DataFile.DISTRUSTED.isIn(data);
        }

        private void members(Path file) {
            if (Files.exists(file) && KnownMembers.inFile(data) == null) {
                bad(file + ": it cannot be read; the next start creates it again");
            }
        }

        private void journal(Path directory) throws IOException {
            small(directory.resolve(GrantedLeases.FILE));
            small(directory.resolve(StoredCellId.FILE));
            DirectoryIdentity identity;
            try {
                identity = isMoving() || !DataFile.IDENTITY.isIn(data) ? null : DirectoryIdentity.read(data);
            } catch (DataDirectoryException reportedLater) {
                return;
            }
            if (identity != null && identity.journalMade()) {
                segments(directory, identity.dataIncarnation());
            }
        }

        private void checkpoints(Path directory) throws IOException {
            for (Path each : CheckpointStore.filesIn(directory)) {
                try {
                    CheckpointSummary summary = CheckpointSummary.of(each);
                    newestSlot = Math.max(newestSlot, summary.slot());
                    good(each + ": slot " + summary.slot() + ", revision " + summary.revision() + ", epoch "
                            + summary.epoch() + ", " + summary.records() + " records, " + summary.lengthBytes()
                            + " bytes");
                } catch (DamagedCheckpoint broken) {
                    bad(each + ": " + broken.getMessage());
                } catch (UnreadableFile broken) {
                    bad(String.valueOf(broken.getMessage()));
                } catch (UnknownFormat other) {
                    unknown(other);
                }
            }
        }

        private void small(Path file) {
            if (CheckedText.read(file).equals(CheckedText.DAMAGED)) {
                bad(file + ": its checksum does not match; the next start creates it again");
            }
        }

        private void segments(Path directory, long binding) throws IOException {
            try {
                JournalReport report = JournalReport.of(directory, binding);
                if (report.droppedSlot() > newestSlot) {
                    bad(directory + ": the log up to slot " + report.droppedSlot()
                            + " was dropped, and no sound checkpoint has it");
                }
                good(directory + ": " + report.records() + " records in " + report.segments() + " segments, slots "
                        + report.firstSlot() + " to " + report.lastSlot());
                report.torn()
                        .ifPresent(torn -> lines.add("sound    " + torn
                                + ": an unfinished write, never acknowledged; the next start removes it"));
            } catch (JournalCorruption broken) {
                bad(directory + ": " + broken.getMessage());
            } catch (UnknownFormat other) {
                unknown(other);
            }
        }

        private void good(String what) {
            lines.add("sound    " + what);
        }

        private void unknown(UnknownFormat other) {
            lines.add("UNKNOWN  " + other.getMessage());
            sound = false;
        }

        private void bad(String what) {
            lines.add("DAMAGED  " + what);
            sound = false;
        }
    }
}
