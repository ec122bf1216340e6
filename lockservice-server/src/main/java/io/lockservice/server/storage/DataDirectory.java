package io.lockservice.server.storage;

import static io.lockservice.server.storage.DataDirectoryException.unusable;

import io.lockservice.check.Check;
import io.lockservice.founding.Backup;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.checkpoint.DamagedCheckpoint;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import io.lockservice.server.storage.files.UnreadableFile;
import io.lockservice.server.storage.files.Volume;
import io.lockservice.server.storage.journal.JournalCorruption;
import io.lockservice.server.storage.journal.JournalFailure;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a replica. It records which replica it belongs to and how often it was opened, and it is locked
 * while a process uses it.
 *
 * <p>Threading: one thread at a time. Any thread may read the incarnations.
 */
public final class DataDirectory implements AutoCloseable {
    static final String IDENTITY = "identity";

    /** Exists if the directory was made by a version that listens on loopback only, unless the configuration allows more. */
    static final String CLOSED = "closed-by-default";

    private static final String NEW = ".new";
    static final String NEW_IDENTITY = IDENTITY + NEW;
    static final String JOURNAL = "journal";
    static final String CHECKPOINTS = "checkpoints";

    /** The nested data directory of {@link #forOthersState}. */
    static final String OTHERS = "state-of-others";

    /**
     * Upper bound of the random part of a new directory's first process incarnation: 1024 seconds, about 17 minutes.
     */
    private static final int FIRST_NUMBERS = 1 << 10;

    /** Files that may remain if the creation of a data directory was interrupted before its identity was written. */
    private static final Set<String> UNFINISHED = Set.of(
            DirectoryLock.FILE,
            CLOSED,
            NEW_IDENTITY,
            SetAside.REJOINING,
            OTHERS,
            KnownMembers.FILE,
            KnownMembers.FILE + NEW,
            EarlierRelease.FILE,
            EarlierRelease.FILE + NEW);

    private final Path directory;
    private final DirectoryLock lock;
    private final long lockedNanos = System.nanoTime();
    private Identity identity;

    private DataDirectory(Path directory, DirectoryLock lock, Identity identity) {
        this.directory = directory;
        this.lock = lock;
        this.identity = identity;
    }

    /**
     * Opens the data directory of a replica and increments its process incarnation. Creates the directory if it does
     * not exist or is empty.
     *
     * @param cell the name of the cell, on one line
     * @throws DataDirectoryException if the directory belongs to another replica, is in use, has an unknown format,
     *     contains other files, or cannot be written
     */
    public static DataDirectory open(Path directory, String cell, int replicaId) {
        Check.that(cell.lines().count() == 1 && !cell.contains("\n"), "a cell's name is one line");
        try {
            if (!Files.exists(directory.resolve(IDENTITY))) {
                makeDurably(directory);
            }
            refuseForeign(directory);
            DirectoryLock lock = DirectoryLock.acquire(directory);
            try {
                PutBack.refuseUnfinished(directory);
                if (SetAside.isMarked(directory) && !isOnlyDifferent(directory)) {
                    SetAside.carryOut(directory);
                }
                if (!Files.exists(directory.resolve(IDENTITY))
                        && SetAside.in(directory).isEmpty()) {
                    closeByDefault(directory);
                }
                Identity found = identity(directory, cell, replicaId);
                Identity started = found.started();
                boolean wasThisRelease = FirstLimit.nextProcess(directory, found.incarnation(), started.incarnation());
                if (found.journalMade() && !wasThisRelease) {
                    EarlierRelease.left(directory, System.currentTimeMillis());
                }
                write(directory, started);
                return new DataDirectory(directory, lock, started);
            } catch (IOException | RuntimeException failed) {
                lock.close();
                throw failed;
            }
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /** Marks a new directory. Call this before its identity is written, because no other process writes the mark later. */
    static void closeByDefault(Path directory) throws IOException {
        writeDurably(directory.resolve(CLOSED), new byte[0]);
        DirectoryFiles.force(directory);
    }

    /**
     * Whether the directory was made by a version that listened on the configured address in any case. The replica then has to
     * go on with that.
     */
    public boolean wasOpenByDefault() {
        return !Files.exists(directory.resolve(CLOSED));
    }

    /**
     * When this process had locked the directory, on the clock of {@link System#nanoTime}. Earlier processes of this replica had
     * ended by then.
     */
    public long lockedNanos() {
        return lockedNanos;
    }

    /** The path of this directory. */
    public Path path() {
        return directory;
    }

    /**
     * The incarnation of this process. It is larger than that of every earlier process on this data, and on data that
     * was set aside here.
     */
    public long incarnation() {
        return identity.incarnation();
    }

    /**
     * The incarnation of the data: a random number, not 0, that is created with the data. It distinguishes this data
     * from any other that the same replica ever had.
     */
    public long dataIncarnation() {
        return identity.dataIncarnation();
    }

    /**
     * The recorded difference between the state in this directory and that of the majority, or null if there is none.
     */
    public @Nullable Difference difference() {
        try {
            return Difference.read(directory);
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /** Durably records that the state in this directory differs from that of the majority. Null deletes the record. */
    public void differs(@Nullable Difference found) {
        try {
            if (found == null) {
                Difference.forget(directory);
            } else {
                found.write(directory);
            }
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /**
     * The members of the cell according to {@code directory}, or null if they are not known. The directory may be
     * closed, damaged or missing. Reads a whole checkpoint at the first start after an upgrade.
     */
    public static @Nullable Configuration members(Path directory) {
        return KnownMembers.read(directory);
    }

    /**
     * The members of this replica's cell, or null if they are not known. Ignores a restored checkpoint before the first
     * start, because it lists the members of another cell.
     */
    public @Nullable Configuration members() {
        return identity.journalMade() ? KnownMembers.read(directory) : KnownMembers.inFile(directory);
    }

    /** Whether {@code directory} contains a restored backup that no cell has started from yet. */
    public static boolean hasBackup(Path directory) {
        return CheckpointStore.hasHeldBack(directory.resolve(CHECKPOINTS));
    }

    /**
     * Durably records the members of the cell, and deletes a restored backup that the cell did not start from. Does
     * nothing before the cell is founded.
     */
    public void remember(Configuration members) {
        try {
            if (members.isFounded()) {
                KnownMembers.write(directory, members);
                CheckpointStore.forgetHeldBack(directory.resolve(CHECKPOINTS));
            }
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /** Whether this replica was ever in a cell, with its current data or with earlier data. */
    public boolean wasInCell() {
        return isRejoining() || !setAside().isEmpty() || Files.exists(directory.resolve(KnownMembers.FILE));
    }

    /**
     * Replaces a damaged identity file if it is still certain which replica the data belongs to. That is so if the
     * recorded members list this replica at its configured address. The journal refuses to open if its data incarnation
     * is a different one. The new process incarnation is chosen to be larger than all earlier ones.
     *
     * @param self this replica, with the address in its configuration
     * @return whether the identity was replaced
     */
    public static boolean renewIdentity(Path directory, String cell, Member self) {
        Configuration known = KnownMembers.read(directory);
        Member then = known == null ? null : known.member(self.id()).orElse(null);
        if (then == null
                || then.incarnation() == 0
                || !then.host().equals(self.host())
                || then.bus() != self.bus()
                || !Files.isDirectory(directory.resolve(JOURNAL))) {
            return false;
        }
        try {
            DirectoryLock lock = DirectoryLock.acquire(directory);
            try {
                Identity made = newIdentity(cell, self.id());
                write(
                        directory,
                        made.after(made.incarnation() + FIRST_NUMBERS)
                                .withData(then.incarnation())
                                .withJournal());
                return true;
            } finally {
                lock.close();
            }
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /** Whether data was set aside and this replica has not become a voter again since then. */
    public boolean isRejoining() {
        return Files.exists(directory.resolve(SetAside.REJOINING));
    }

    /** Records that this replica is a voter with its current data. */
    public void votes() {
        try {
            SetAside.votesAgain(directory);
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /**
     * The directories with data that was set aside because it could not be trusted, oldest first. They are kept as
     * evidence.
     */
    public List<Path> setAside() {
        try {
            return SetAside.in(directory);
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /**
     * Durably marks the data in this directory as not trustworthy. The next {@link #open} sets it aside and starts with
     * empty data and a new {@link #dataIncarnation}.
     *
     * @param reason for operators
     */
    public void distrust(String reason) {
        try {
            SetAside.mark(directory, reason);
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /** Same as {@link #distrust(String)}, for a directory that cannot be opened and that no process uses. */
    public static void distrust(Path directory, String reason) {
        try {
            DirectoryLock lock = DirectoryLock.acquire(directory);
            try {
                SetAside.mark(directory, reason);
            } finally {
                lock.close();
            }
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    /**
     * A nested data directory in which this replica collects the state of the other replicas. If a start is
     * interrupted, the next one continues with what is already there.
     */
    public Path forOthersState() {
        return directory.resolve(OTHERS);
    }

    /** Deletes {@link #forOthersState}. */
    public void forgetOthersState() {
        try {
            deleteAll(directory.resolve(OTHERS));
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    static void deleteAll(Path top) throws IOException {
        if (!Files.exists(top)) {
            return;
        }
        List<Path> parentsFirst;
        try (Stream<Path> all = Files.walk(top)) {
            parentsFirst = all.toList();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        for (int i = parentsFirst.size() - 1; i >= 0; i--) {
            Files.delete(parentsFirst.get(i));
        }
    }

    /**
     * Opens the journal, or creates it at the first start. Call this only once, and close the journal before this
     * directory.
     *
     * @param checkpointSlot the slot of the newest sound checkpoint, 0 if there is none
     * @throws JournalCorruption if the journal is missing although it was created before, or if it needs a checkpoint
     *     that is missing
     * @throws DataDirectoryException if this directory was restored from a backup and the restored checkpoint is lost
     * @throws JournalFailure if the disk fails
     */
    public SegmentedJournal openJournal(JournalSettings settings, long checkpointSlot) {
        Path journals = directory.resolve(JOURNAL);
        try {
            refuseLostRestore(checkpointSlot);
            PrivateFiles.makeDirectory(journals);
            DirectoryFiles.force(directory);
            if (identity.restoredSlot() > 0) {
                SegmentedJournal.beginBehind(journals, identity.dataIncarnation(), identity.restoredSlot());
            }
            SegmentedJournal journal = SegmentedJournal.openIn(
                    journals,
                    identity.dataIncarnation(),
                    identity.journalMade(),
                    settings,
                    inBackground("journal-prepare-" + identity.cell() + "-" + identity.replicaId()));
            journal.expectKnown(checkpointSlot);
            if (!identity.journalMade()) {
                identity = identity.withJournal();
                write(directory, identity);
            }
            return journal;
        } catch (IOException failed) {
            throw new JournalFailure(
                    "The journal in " + journals + " cannot be opened: " + failed.getMessage(), failed);
        }
    }

    /**
     * The restored backup that the cell of this replica can start from, or null if there is none. Call this before the
     * checkpoints are recovered.
     *
     * @param isOneOfSeveral whether the cell has several replicas. They must first agree on the backup to start from,
     *     while a single replica uses it as its own checkpoint
     */
    public @Nullable Backup backup(CheckpointStore store, boolean isOneOfSeveral) throws IOException {
        if (members() != null) {
            // This replica's cell was founded with other data.
            return null;
        }
        if (!identity.journalMade() && isOneOfSeveral) {
            store.holdBack(identity.restoredRevision());
        }
        Backup backup;
        try {
            backup = store.heldBack();
        } catch (DamagedCheckpoint | UnreadableFile damaged) {
            throw lostRestore();
        }
        if (backup != null && identity.restoredSlot() > 0) {
            identity = identity.restoredAt(0, 0);
            write(directory, identity);
        }
        return backup;
    }

    private DataDirectoryException lostRestore() {
        return new RefusedData("The data directory " + directory + " was made from a backup, and the"
                + " checkpoint in it is missing or damaged: it was not copied as a whole, or the disk has lost it."
                + " Move the directory away and restore the backup again.");
    }

    /**
     * Fails if a restored checkpoint is lost. No other replica has it, so this replica would found an empty cell
     * without it. A directory that an earlier version restored has no record of that, but it contains checkpoint files
     * and no journal yet.
     */
    private void refuseLostRestore(long checkpointSlot) throws IOException {
        boolean isRestored = identity.restoredSlot() > 0
                || (!identity.journalMade() && CheckpointStore.hasAny(directory.resolve(CHECKPOINTS)));
        if (isRestored && checkpointSlot < Math.max(1, identity.restoredSlot())) {
            throw lostRestore();
        }
    }

    /** Whether the upgrade from the previous release is so recent that an operator may still go back to it. */
    public boolean mayGoBack() {
        return EarlierRelease.mayComeBack(directory, System.currentTimeMillis());
    }

    /**
     * The content limit of version 1 on this replica, which applies to the entries that version 1 left in the log. If
     * the state differs from that of the majority, the recorded limit may be the cause. It is then replaced by the
     * configured one, so that an operator can correct it.
     *
     * @param configured the content limit of this process, in bytes
     */
    public int firstMaxContentBytes(int configured) throws IOException {
        if (difference() != null) {
            FirstLimit.forget(directory);
        }
        return FirstLimit.of(directory, identity.incarnation(), configured);
    }

    /**
     * Opens the checkpoints. Call this only once.
     *
     * @param maxContentBytes the content limit of this process
     * @throws IOException if the disk fails
     */
    public CheckpointStore openCheckpoints(int maxContentBytes) throws IOException {
        return CheckpointStore.open(
                directory.resolve(CHECKPOINTS), identity.cell(), firstMaxContentBytes(maxContentBytes));
    }

    /** Releases the lock, so that another process can open the directory. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException failed) {
            throw unusable(directory, failed);
        }
    }

    private static Executor inBackground(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        };
    }

    /**
     * Creates {@code directory} and its missing parents. Also syncs parents that already exist, because an earlier
     * process may have created them and crashed before their names were durable.
     */
    static void makeDurably(Path directory) throws IOException {
        makeDurably(directory, DirectoryFiles::force);
    }

    /** Makes the names in a directory durable. */
    interface Forcing {
        void force(Path directory) throws IOException;
    }

    static void makeDurably(Path directory, Forcing names) throws IOException {
        PrivateFiles.makeDirectory(directory);
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || !Files.isReadable(parent)) {
            // This user cannot read the parent, so it did not create the name in it. Service managers set up
            // directories like this.
            return;
        }
        names.force(parent);
        for (Path above = parent.getParent(); above != null; above = above.getParent()) {
            try {
                names.force(above);
            } catch (IOException notOurs) {
                // This user may not read the directory, or its file system cannot sync directories. Either way, no
                // process of this user created a name in it.
                return;
            }
        }
    }

    /**
     * Whether the data is marked as not trustworthy only because its state differs. Earlier versions used one mark for
     * both cases. This method replaces such a mark by a {@link Difference}, and the data stays in use. If the journal
     * is already gone, an earlier version had begun to set the data aside, and the caller must finish that.
     */
    private static boolean isOnlyDifferent(Path directory) throws IOException {
        Path mark = directory.resolve(SetAside.MARK);
        String reason;
        try {
            reason = new String(Files.readAllBytes(mark), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            // The mark counts even if its text cannot be read.
            return false;
        }
        Difference found = Difference.ofEarlierVersion(reason);
        if (found == null || !Files.exists(directory.resolve(JOURNAL))) {
            return false;
        }
        found.write(directory);
        Files.delete(mark);
        DirectoryFiles.force(directory);
        return true;
    }

    /** Runs before anything is written, so that a mistyped path does not leave files in an unrelated directory. */
    private static void refuseForeign(Path directory) throws IOException {
        if (Files.exists(directory.resolve(IDENTITY)) || SetAside.isMarked(directory)) {
            return;
        }
        Set<String> names = new TreeSet<>(Volume.names(directory));
        names.removeAll(UNFINISHED);
        names.removeIf(SetAside::isName);
        if (!names.isEmpty()) {
            throw new RefusedData("The directory " + directory + " is not empty and is not a data directory of"
                    + " lockservice (it has no file '" + IDENTITY + "', but "
                    + names.stream().limit(3).collect(Collectors.joining(", "))
                    + "): name an empty directory or one that does not exist.");
        }
    }

    private static Identity identity(Path directory, String cell, int replicaId) throws IOException {
        Path file = directory.resolve(IDENTITY);
        if (!Files.exists(file)) {
            Identity made = newIdentity(cell, replicaId);
            for (Path before : SetAside.in(directory)) {
                // The other replicas ignore a process whose incarnation is smaller than an earlier one.
                made = made.after(incarnationIn(before));
            }
            return made;
        }
        Identity found = readIdentity(file);
        if (!found.cell().equals(cell) || found.replicaId() != replicaId) {
            throw new RefusedData("The data directory " + directory + " belongs to replica "
                    + found.replicaId() + " of cell '" + found.cell() + "', not to replica " + replicaId + " of cell '"
                    + cell + "': give this replica its own directory.");
        }
        return found;
    }

    static Identity readIdentity(Path file) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException failed) {
            IOException why = UnreadableFile.orOther(file.toString(), failed);
            if (why instanceof UnreadableFile) {
                throw new DamagedIdentity(why.getMessage() + ". " + DamagedIdentity.WHAT_TO_DO, why);
            }
            throw why;
        }
        return Identity.decode(bytes, file.toString());
    }

    /** The incarnation of the last process that used the data in {@code directory}, or 0 if it is not known. */
    static long incarnationIn(Path directory) throws IOException {
        Path file = directory.resolve(IDENTITY);
        try {
            return Files.exists(file) ? readIdentity(file).incarnation() : 0;
        } catch (DamagedIdentity unknown) {
            return 0;
        }
    }

    /** The identity for a new data directory. */
    static Identity newIdentity(String cell, int replicaId) {
        SecureRandom random = new SecureRandom();
        // The clock makes this number probably larger than any that the peers have seen from a lost directory of this
        // replica. A process with a smaller number must first ask the leader for another. The unit is a second, because
        // no replica restarts every second for years. The random part keeps the numbers distinct on machines whose
        // clock shows the same time after each boot.
        long process = System.currentTimeMillis() / 1_000 + random.nextInt(FIRST_NUMBERS);
        return new Identity(cell, replicaId, newDataIncarnation(random), process, false, 0, 0);
    }

    private static long newDataIncarnation(SecureRandom random) {
        long number = random.nextLong();
        while (number == 0) {
            number = random.nextLong();
        }
        return number;
    }

    /** Replaces the identity. After a crash, the file has either the old or the new content. */
    static void write(Path directory, Identity identity) throws IOException {
        replace(directory, IDENTITY, identity.encode());
    }

    /**
     * Durably replaces the content of the file {@code name}. After a crash, the file has either the old or the new
     * content.
     */
    static void replace(Path directory, String name, byte[] content) throws IOException {
        Path next = directory.resolve(name + NEW);
        writeDurably(next, content);
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        DirectoryFiles.force(directory);
    }

    static void writeDurably(Path file, byte[] content) throws IOException {
        try (FileChannel channel = PrivateFiles.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }
}
