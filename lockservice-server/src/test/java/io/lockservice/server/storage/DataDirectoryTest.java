package io.lockservice.server.storage;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogRecord;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.recovery.Quarantine;
import io.lockservice.server.storage.journal.JournalCorruption;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.Records;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final JournalSettings SETTINGS = new JournalSettings(16 << 10, 16 << 10, 8 << 10);

    @TempDir
    Path temporary;

    private Path path = Path.of("");

    @BeforeEach
    void choose() {
        path = temporary.resolve("deep/data");
    }

    private DataDirectory open() {
        return DirectoryOpener.open(path, "demo", 2);
    }

    private String refusal(String cell, int replicaId) {
        DataDirectoryException refused = assertThrows(
                DataDirectoryException.class,
                () -> DirectoryOpener.open(path, cell, replicaId).close());
        return String.valueOf(refused.getMessage());
    }

    @Test
    void incarnationGrowsWithEveryStart() {
        long data = 0;
        long first = 0;
        for (int start = 1; start <= 5; start++) {
            try (DataDirectory directory = open()) {
                first = start == 1 ? directory.incarnation() : first;
                assertEquals(first + start - 1, directory.incarnation());
                assertNotEquals(0, directory.dataIncarnation());
                data = start == 1 ? directory.dataIncarnation() : data;
                assertEquals(data, directory.dataIncarnation());
                assertEquals(path, directory.path());
            }
        }
    }

    @Test
    void everyDirectoryHasItsOwnDataIncarnation() {
        try (DataDirectory one = open();
                DataDirectory other = DirectoryOpener.open(temporary.resolve("other"), "demo", 2)) {
            assertNotEquals(one.dataIncarnation(), other.dataIncarnation());
        }
    }

    @Test
    void journalIsKeptWithTheDirectory() {
        List<LogRecord> records = List.of(Records.promised(4), Records.accepted(1, 4, 100));
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(List.of(), Records.replay(journal));
            journal.append(records);
        }
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(records, Records.replay(journal));
        }
    }

    @Test
    void refusesADirectoryWithoutItsJournal() throws IOException {
        try (DataDirectory directory = open()) {
            directory.openJournal(SETTINGS, 0).close();
        }
        Path journals = path.resolve("journal");
        Files.delete(journals.resolve("segment-0000000000000001.journal"));
        Files.delete(journals);
        try (DataDirectory directory = open()) {
            assertThrows(JournalCorruption.class, () -> directory.openJournal(SETTINGS, 0));
        }
    }

    @Test
    void createsTheJournalAfterAnInterruptedFirstStart() {
        open().close();
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(List.of(), Records.replay(journal));
        }
    }

    @Test
    void refusesTheDirectoryOfAnotherReplica() {
        long first;
        try (DataDirectory directory = open()) {
            first = directory.incarnation();
        }
        assertTrue(
                refusal("other", 2).contains("belongs to replica 2 of cell 'demo', not to replica 2 of cell 'other'"));
        assertTrue(refusal("demo", 3).contains("belongs to replica 2 of cell 'demo', not to replica 3 of cell 'demo'"));
        try (DataDirectory directory = open()) {
            assertEquals(first + 1, directory.incarnation(), "a refusal is not a start");
        }
    }

    @Test
    void secondOpenerIsRefused() {
        long incarnation;
        try (DataDirectory first = open()) {
            incarnation = first.incarnation();
            assertTrue(refusal("demo", 2).contains("in use by another lockservice process"));
            assertEquals(incarnation, first.incarnation());
        }
        try (DataDirectory again = open()) {
            assertEquals(incarnation + 1, again.incarnation());
        }
    }

    @Test
    void secondProcessIsRefused() throws Exception {
        try (DataDirectory first = open()) {
            // Another attempt in this process, even by another class loader, must not release the file lock.
            refusal("demo", 2);
            assertThrows(InvocationTargetException.class, this::openInAnotherClassLoader);
            List<String> command = Programs.java(Opener.class);
            command.add(path.toString());
            Programs.Result opener = Programs.run(command);
            assertEquals(3, opener.status(), opener.output());
            assertTrue(opener.output().contains("in use by another lockservice process"), opener.output());
            assertTrue(first.incarnation() > 0);
        }
    }

    private void openInAnotherClassLoader() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(DirectoryOpener.class.getName())
                    .getMethod("open", Path.class, String.class, int.class)
                    .invoke(null, path, "demo", 2);
        }
    }

    /** Tries to open a data directory in its own process, and exits with status 3 if that is refused. */
    static final class Opener {
        private Opener() {}

        public static void main(String[] args) {
            try (DataDirectory directory = DirectoryOpener.open(Path.of(args[0]), "demo", 2)) {
                System.out.println("opened, incarnation " + directory.incarnation());
            } catch (DataDirectoryException refused) {
                System.out.println(refused.getMessage());
                System.exit(3);
            }
        }
    }

    @Test
    void recordsTheLastReasonForDistrust() throws IOException {
        open().close();
        Quarantine.distrust(path, "it differs");
        Quarantine.distrust(path, "it still does");
        assertEquals("it still does\n", Files.readString(path.resolve("distrusted")));
    }

    @Test
    void reportsAReasonThatCannotBeRecorded() throws IOException {
        Files.createDirectories(path.resolve("distrusted"));
        assertThrows(DataDirectoryException.class, () -> Quarantine.distrust(path, "it differs"));
    }

    @Test
    void refusesADirectoryWithOtherFilesAndChangesNothing() throws IOException {
        Files.createDirectories(path);
        Files.writeString(path.resolve("holiday.jpg"), "x");
        String message = refusal("demo", 2);
        assertTrue(message.contains("not empty") && message.contains("holiday.jpg"), message);
        try (var entries = Files.list(path)) {
            assertEquals(1, entries.count());
        }
    }

    /** The files of a new ext4 volume, of one with snapshots, and of one that Kubernetes has mounted. */
    @Test
    void acceptsANewVolume() throws IOException {
        for (String name : List.of("lost+found", ".snapshot", ".Trash-0", "..data")) {
            Files.createDirectories(path.resolve(name));
        }
        openTwice();
    }

    /** The journal may be on another disk. */
    @Test
    @Needs(SYMBOLIC_LINKS)
    void followsLinksToDirectories() throws IOException {
        Path volume = Files.createDirectories(temporary.resolve("volume"));
        Path journals = Files.createDirectories(temporary.resolve("fast/journal"));
        Files.createSymbolicLink(volume.resolve("journal"), journals);
        path = Files.createSymbolicLink(temporary.resolve("link"), volume);
        assertTrue(
                refusal("demo", 2).contains("journal"), "a journal without an identity may belong to another replica");
        Files.delete(volume.resolve("journal"));
        openTwice();
        Files.move(volume.resolve("journal"), temporary.resolve("fast/moved"));
        Files.createSymbolicLink(volume.resolve("journal"), temporary.resolve("fast/moved"));
        openTwice();
    }

    private void openTwice() {
        for (int start = 0; start < 2; start++) {
            try (DataDirectory directory = open()) {
                directory.openJournal(SETTINGS, 0).close();
            }
        }
    }

    @Test
    void interruptedCreationIsFinished() throws IOException {
        Files.createDirectories(path);
        Files.writeString(path.resolve("identity.new"), "lockservice-da");
        Files.createFile(path.resolve("lock"));
        try (DataDirectory directory = open()) {
            assertTrue(directory.incarnation() > 0);
        }
        assertFalse(Files.exists(path.resolve("identity.new")));
    }

    @Test
    void newerFormatIsRefused() throws IOException {
        open().close();
        Path identity = path.resolve("identity");
        String text = Files.readString(identity).replace("lockservice-data 1", "lockservice-data 2");
        String proved = text.substring(0, text.indexOf("crc32c "));
        CRC32C crc = new CRC32C();
        crc.update(proved.getBytes(StandardCharsets.UTF_8));
        Files.writeString(identity, proved + "crc32c " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n");
        String message = refusal("demo", 2);
        assertTrue(message.contains("format 2") && message.contains("knows format 1"), message);
    }

    @Test
    void everyDamagedByteOfTheIdentityIsNoticed() throws IOException {
        open().close();
        Path identity = path.resolve("identity");
        byte[] sound = Files.readAllBytes(identity);
        for (int at = 0; at < sound.length; at++) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 1;
            Files.write(identity, damaged);
            assertTrue(refusal("demo", 2).contains("damaged"), "byte " + at);
        }
        Files.write(identity, sound);
        open().close();
    }

    /** Like a file on a bad sector, a directory can be opened but not read. */
    @Test
    void anIdentityThatCannotBeReadIsDamaged() throws IOException {
        open().close();
        Files.delete(path.resolve("identity"));
        Files.createDirectory(path.resolve("identity"));
        DamagedIdentity damage = assertThrows(DamagedIdentity.class, this::open);
        assertTrue(String.valueOf(damage.getMessage()).contains(path.resolve("identity") + " cannot be read"));
        Quarantine.distrust(path, "it cannot be read");
        open().close();
        assertTrue(Files.exists(path.resolve("set-aside-1/identity")));
    }

    @Test
    void noticesATruncatedIdentity() throws IOException {
        open().close();
        Path identity = path.resolve("identity");
        byte[] sound = Files.readAllBytes(identity);
        for (int length = 0; length < sound.length - 1; length++) {
            Files.write(identity, Arrays.copyOf(sound, length));
            assertTrue(refusal("demo", 2).contains("damaged"));
        }
    }

    @Test
    void refusesAFileInPlaceOfTheDirectory() throws IOException {
        Files.createDirectories(path.getParent());
        Files.writeString(path, "x");
        assertTrue(refusal("demo", 2).contains("cannot be used"));
    }
}
