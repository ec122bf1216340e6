package io.lockservice.server.backup;

import io.lockservice.api.PercentText;
import io.lockservice.replica.CellId;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.storage.checkpoint.BackupFile;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import io.lockservice.server.storage.files.Volume;
import io.lockservice.wire.Hash64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups of one cell, {@code <cell>-<revision>-<time>.checkpoint}, in a directory that other cells, and the other
 * replicas of this one, may use too. Files of other cells are never changed. Only its owner can read a backup.
 * A hidden file beside each backup has the id of its cell, because a restored copy has the same name.
 *
 * <p>Threading: not thread-safe. All methods block, even forever if a network disk hangs.
 */
final class BackupDirectory {
    /** Disk space that must stay free after a backup, because the replica's own data may be on the same disk. */
    static final long SPARE_BYTES = 64 << 20;

    /** Files are copied and synced in chunks of this size. Otherwise a sync of the journal would wait for the whole copy. */
    private static final int CHUNK_BYTES = 1 << 22;

    private static final int MAX_CELL_CHARACTERS = 100;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);

    private final Path directory;
    private final String prefix;
    private final Pattern pattern;
    private final String unfinished;
    private final Disk disk;
    private CellId cellId = CellId.NONE;

    /** Returns the free space of a disk. */
    interface Disk {
        long usableBytes(Path directory) throws IOException;
    }

    /**
     * An existing backup.
     *
     * @param revision the revision of its state
     * @param takenAt when it was taken, in whole seconds
     */
    record Backup(Path file, long revision, Instant takenAt) {}

    BackupDirectory(Path directory, String cell, int replicaId) {
        this(directory, cell, replicaId, Volume::freeBytes);
    }

    /** For tests of a full disk. */
    BackupDirectory(Path directory, String cell, int replicaId, Disk disk) {
        this.directory = directory;
        this.disk = disk;
        prefix = fileName(cell) + "-";
        pattern = Pattern.compile(Pattern.quote(prefix) + "(\\d{1,18})-(\\d{8}T\\d{6}Z)\\.checkpoint");
        unfinished = "." + prefix + replicaId + ".unfinished";
    }

    /** Sets the id of this cell. A backup without an id counts as one of every cell with this name. */
    void cellId(CellId id) {
        cellId = id;
    }

    private static Path idFile(Path backup) {
        return backup.resolveSibling("." + backup.getFileName() + ".cell-id");
    }

    private boolean isOwn(Path backup) {
        try {
            return Files.readString(idFile(backup)).equals(cellId.toString());
        } catch (IOException unreadable) {
            return unreadable instanceof NoSuchFileException;
        }
    }

    /** Converts the cell's name to a valid file name. Different cells get different names. */
    private static String fileName(String cell) {
        String plain = PercentText.encode(cell).replace("/", "%2F");
        return plain.length() <= MAX_CELL_CHARACTERS
                ? plain
                : plain.substring(0, MAX_CELL_CHARACTERS) + "~"
                        + Long.toHexString(new Hash64().add(cell).value());
    }

    /**
     * All backups, the oldest first. They are sorted by revision, because revisions never decrease and clocks can. If a
     * backup has a higher revision than the cell, an earlier cell of the same name wrote it. Then they are sorted by time.
     *
     * @param revision the current revision of the cell
     */
    List<Backup> all(long revision) throws IOException {
        requireDirectory();
        List<Backup> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(file -> {
                Matcher name = pattern.matcher(String.valueOf(file.getFileName()));
                if (name.matches() && isOwn(file)) {
                    addTo(found, file, name);
                }
            });
        }
        boolean isAnew = found.stream().anyMatch(each -> each.revision() > revision);
        found.sort(
                isAnew
                        ? Comparator.comparing(Backup::takenAt)
                        : Comparator.comparingLong(Backup::revision).thenComparing(Backup::takenAt));
        return found;
    }

    private static void addTo(List<Backup> found, Path file, Matcher name) {
        try {
            Instant takenAt = LocalDateTime.parse(name.group(2), TIME).toInstant(ZoneOffset.UTC);
            found.add(new Backup(file, Long.parseLong(name.group(1)), takenAt));
        } catch (DateTimeParseException notATime) {
            // Not a backup, only a similar name.
        }
    }

    /**
     * Copies {@code stored} to this directory and verifies the copy. Only then does the copy get its final name. Replaces an
     * unfinished copy that a crash has left.
     *
     * @param isStopping ends the copy between two chunks
     */
    Path add(CheckpointStorage.Stored stored, Instant now, BooleanSupplier isStopping) throws IOException {
        // Open it first: newer checkpoints may replace it while a slow disk answers.
        try (FileChannel source = FileChannel.open(stored.file(), StandardOpenOption.READ)) {
            return add(source, stored, now, isStopping);
        }
    }

    private Path add(FileChannel source, CheckpointStorage.Stored stored, Instant now, BooleanSupplier isStopping)
            throws IOException {
        requireDirectory();
        Path copy = directory.resolve(unfinished);
        Files.deleteIfExists(copy);
        requireSpace(stored.name().lengthBytes());
        try {
            copy(source, copy, isStopping);
            BackupFile.expect(copy, stored.name());
            Path file = directory.resolve(
                    prefix + stored.revision() + "-" + TIME.format(now.atOffset(ZoneOffset.UTC)) + ".checkpoint");
            if (cellId.isKnown()) {
                // The id is not private, because the replicas on a shared disk may run as different users.
                Files.writeString(idFile(file), cellId.toString(), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            }
            Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
            DirectoryFiles.force(directory);
            return file;
        } catch (IOException | RuntimeException failed) {
            discard(copy, failed);
            throw failed;
        }
    }

    private static void discard(Path copy, Exception why) {
        try {
            Files.deleteIfExists(copy);
        } catch (IOException left) {
            why.addSuppressed(left);
        }
    }

    private static void copy(FileChannel in, Path to, BooleanSupplier isStopping) throws IOException {
        try (FileChannel out = PrivateFiles.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
            while (in.read(chunk.clear()) >= 0) {
                if (isStopping.getAsBoolean()) {
                    throw new IOException("the replica stops");
                }
                chunk.flip();
                while (chunk.hasRemaining()) {
                    out.write(chunk);
                }
                out.force(true);
            }
        }
    }

    /**
     * Keeps {@code count} backups and deletes the others.
     *
     * @param written the newest backup, which is always kept
     * @param revision the revision of its state
     */
    void keepNewest(int count, Path written, long revision) throws IOException {
        List<Backup> others = all(revision).stream()
                .filter(each -> !each.file().equals(written))
                .toList();
        for (Backup old : others.subList(0, Math.max(0, others.size() - (count - 1)))) {
            Files.deleteIfExists(old.file());
            Files.deleteIfExists(idFile(old.file()));
        }
    }

    /**
     * Fails if the directory does not exist. It is never created here: if its disk is not mounted, the backups would fill
     * another disk.
     */
    void requireDirectory() throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory + "; make it, or mount the disk that it is on");
        }
    }

    private void requireSpace(long bytes) throws IOException {
        long usable = disk.usableBytes(directory);
        if (usable < bytes + SPARE_BYTES) {
            throw new IOException("the disk of " + directory + " has " + usable + " free bytes, and the backup needs "
                    + bytes + " and " + SPARE_BYTES + " that stay free; free disk space, or lower backup.keep");
        }
    }
}
