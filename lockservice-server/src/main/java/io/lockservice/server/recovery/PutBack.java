package io.lockservice.server.recovery;

import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DirectoryIdentity;
import io.lockservice.server.storage.DirectoryLock;
import io.lockservice.server.storage.UnusableDataException;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Puts data that was set aside back into use, and sets the current data aside instead. This is always safe: no process
 * has used the old data since, so it still contains every promise that was made with it.
 *
 * <p>The plan is durable before anything is moved, and a file is moved only if it is not yet in its place. So after a
 * crash, the next start or the same command finishes the work.
 */
public final class PutBack {
    private static final Logger LOG = System.getLogger(PutBack.class.getName());

    private PutBack() {}

    /**
     * The content of {@link DataFile#PUTTING_BACK}.
     *
     * @param from the name of the directory that is put back
     * @param replaced the name of the directory for the current data
     * @param incarnation the highest process incarnation of both
     * @param names the files that are put back
     */
    private record Plan(String from, String replaced, long incarnation, List<String> names) {
        static Plan read(Path directory) throws IOException {
            Path file = DataFile.PUTTING_BACK.in(directory);
            List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            if (lines.size() < 4
                    || !lines.subList(0, 2).stream().allMatch(DataFile.SET_ASIDE::hasName)
                    || !lines.get(2).matches("[0-9]{1,18}")
                    || !lines.subList(3, lines.size()).stream()
                            .allMatch(name -> DataFile.data().stream().anyMatch(each -> each.hasName(name)))
                    || !lines.contains(DataFile.IDENTITY.fileName())) {
                throw new UnusableDataException(
                        "A put-back was interrupted, and its plan " + file + " is damaged. So the directory"
                                + " may have a mixture of two sets of data: move it away, and let the replica rejoin with an empty one.");
            }
            return new Plan(lines.get(0), lines.get(1), Long.parseLong(lines.get(2)), lines.subList(3, lines.size()));
        }

        void write(Path directory) throws IOException {
            String text = from + "\n" + replaced + "\n" + incarnation + "\n" + String.join("\n", names) + "\n";
            DurableFiles.replace(DataFile.PUTTING_BACK.in(directory), text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Puts the data in {@code name} back into use. Blocks.
     *
     * @param name a directory {@code set-aside-<n>} in {@code directory}
     * @return the directory with the data that was replaced
     * @throws DataDirectoryException if a process uses the directory, or if {@code name} does not exist or has no
     *     identity
     * @throws IOException if the disk fails
     */
    public static Path of(Path directory, String name) throws IOException {
        if (!DataFile.SET_ASIDE.hasName(name)
                || !(DataFile.PUTTING_BACK.isIn(directory) || Files.isDirectory(directory.resolve(name)))) {
            List<Path> names =
                    Quarantine.in(directory).stream().map(Path::getFileName).toList();
            throw new DataDirectoryException(
                    names.isEmpty()
                            ? directory + " has no quarantined data: check --data."
                            : "There is no " + name + " in " + directory + " but " + names
                                    + ": name one of them with --from.");
        }
        DirectoryLock lock = DirectoryLock.acquire(directory);
        try {
            Plan plan = DataFile.PUTTING_BACK.isIn(directory) ? Plan.read(directory) : begin(directory, name);
            if (!plan.from().equals(name)) {
                throw new DataDirectoryException("The put-back of " + plan.from() + " in " + directory
                        + " was interrupted: finish that one first.");
            }
            carryOut(directory, plan);
            return directory.resolve(plan.replaced());
        } finally {
            lock.close();
        }
    }

    /** Completes a put-back that a crash interrupted, if there is one. The caller holds the lock. */
    static void finish(Path directory) throws IOException {
        if (DataFile.PUTTING_BACK.isIn(directory)) {
            Plan plan = Plan.read(directory);
            carryOut(directory, plan);
            LOG.log(Level.INFO, "finished the interrupted put-back of {0} in {1}", plan.from(), directory);
        }
    }

    private static Plan begin(Path directory, String name) throws IOException {
        // Otherwise data that a crash has left half moved would be split for good.
        Quarantine.finish(directory);
        Path from = directory.resolve(name);
        if (!DataFile.IDENTITY.isIn(from)) {
            throw new DataDirectoryException("There is no identity in " + from + ", so no replica can start from it.");
        }
        long incarnation =
                Math.max(DirectoryIdentity.read(from).incarnation(), DirectoryIdentity.incarnationIn(directory));
        for (Path each : Quarantine.in(directory)) {
            incarnation = Math.max(incarnation, DirectoryIdentity.incarnationIn(each));
        }
        Plan plan = new Plan(
                name,
                String.valueOf(Quarantine.next(directory).getFileName()),
                incarnation,
                DataFile.data().stream()
                        .filter(each -> each.isIn(from))
                        .map(DataFile::fileName)
                        .toList());
        plan.write(directory);
        return plan;
    }

    private static void carryOut(Path directory, Plan plan) throws IOException {
        Path from = directory.resolve(plan.from());
        Path replaced = directory.resolve(plan.replaced());
        PrivateFiles.makeDirectory(replaced);
        DirectoryFiles.force(directory);
        for (DataFile each : DataFile.data()) {
            // If a listed file is no longer in the directory that is put back, it was already moved.
            boolean isInPlace = plan.names().contains(each.fileName()) && !each.isIn(from);
            if (!isInPlace) {
                Quarantine.move(each, directory, replaced);
                Quarantine.move(each, from, directory);
            }
        }
        DirectoryIdentity.read(directory).after(plan.incarnation()).write(directory);
        Quarantine.mark(replaced, "replaced by " + plan.from() + ", which was put back");
        DurableFiles.delete(DataFile.REJOINING.in(directory));
        DurableFiles.delete(DataFile.DISTRUSTED.in(directory));
        DataDirectory.delete(from);
        DurableFiles.delete(DataFile.PUTTING_BACK.in(directory));
    }
}
