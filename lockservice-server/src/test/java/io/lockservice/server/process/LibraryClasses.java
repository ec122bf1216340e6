package io.lockservice.server.process;

import io.lockservice.server.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The libraries of this process, and class data for them. The long tests start replicas more than a hundred times, and a third of
 * each start goes into loading the same classes of the same libraries.
 */
final class LibraryClasses {
    private static final List<String> LIBRARIES =
            entries().filter(LibraryClasses::isLibrary).toList();

    /** The class path of this process, with the libraries first. Java ignores the class data if anything comes before them. */
    static final String CLASS_PATH = Stream.concat(LIBRARIES.stream(), entries().filter(each -> !isLibrary(each)))
            .collect(Collectors.joining(File.pathSeparator));

    private static final Path DIRECTORY = Path.of("target", "class-data").toAbsolutePath();
    private static final Path DATA = DIRECTORY.resolve(fingerprint() + ".jsa");

    private LibraryClasses() {}

    private static Stream<String> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    /** Class data fits only one Java, and only the same files. */
    private static int fingerprint() {
        List<Long> changed =
                LIBRARIES.stream().map(each -> new File(each).lastModified()).toList();
        return Objects.hash(Runtime.version().toString(), LIBRARIES, changed);
    }

    private static boolean isLibrary(String entry) {
        return entry.endsWith(".jar") && !new File(entry).getName().startsWith("lockservice");
    }

    /**
     * The options with which a replica starts faster. Makes the class data if there is none yet. That takes some seconds, so there
     * are no options without {@code LONG_TESTS}.
     */
    static synchronized List<String> options() throws IOException {
        if (System.getenv("LONG_TESTS") == null || LIBRARIES.isEmpty()) {
            return List.of();
        }
        Path lock = Files.createDirectories(DIRECTORY).resolve("lock");
        try (FileChannel others = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Tests run in several processes.
            others.lock();
            if (!Files.exists(DATA)) {
                make(Files.createTempDirectory(DIRECTORY, "making"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the class data was not made", e);
        }
        return List.of(
                "-XX:SharedArchiveFile=" + DATA,
                "-Xlog:cds*=off",
                // This process checks the bytecode of the same classes.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote");
    }

    private static void make(Path directory) throws IOException, InterruptedException {
        Path loaded = directory.resolve("loaded");
        try (CellProcesses cell =
                new CellProcesses(directory, List.of(), List.of("-XX:DumpLoadedClassList=" + loaded))) {
            cell.startAlone(1);
            cell.awaitLeader(0);
            cell.signal(1, "TERM");
            cell.awaitExit(1);
        }
        Path made = directory.resolve("made");
        Programs.Result dump = Programs.run(List.of(
                Programs.ofJdk("java"),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + loaded,
                "-XX:SharedArchiveFile=" + made,
                "-cp",
                String.join(File.pathSeparator, LIBRARIES)));
        if (dump.status() != 0) {
            throw new IOException("Java could not make class data: " + dump.output());
        }
        // Java crashes if it reads an incomplete file.
        Files.move(made, DATA);
    }
}
