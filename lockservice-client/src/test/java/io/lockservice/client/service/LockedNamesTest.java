package io.lockservice.client.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellFile;
import io.lockservice.Hold;
import io.lockservice.LockBusyException;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** A lock invents no file. {@code ScenariosTest} has the calls that all languages share. */
class LockedNamesTest extends ServiceFixture {
    @Test
    void aTransactionMissesALockedNameAndCreatesDirectories() throws Exception {
        try (Hold hold = own.lock(name)) {
            assertEquals("no-such-node", codeOf(own.transaction().read(name)::commit));
            own.transaction()
                    .fencedBy(hold)
                    .ifMissing(name)
                    .write(name + "/a/b", "1")
                    .commit();
            assertThrows(LockBusyException.class, () -> other.tryLock(name, Duration.ZERO));
        }
        assertEquals("1", other.read(name + "/a/b").orElseThrow().text());
    }

    @Test
    void aWatcherSeesOnlyWhatIsWritten() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Hold hold = own.lock(name);
        other.watch(name, file -> seen.add(file.map(CellFile::text).orElse("-")));
        assertEquals("-", seen.take());
        own.write(name, "", WriteOption.fencedBy(hold));
        assertEquals("", seen.take());
        own.delete(name);
        assertEquals("-", seen.take());
    }

    @Test
    void aWatchWarnsIfItsNameBecomesADirectory() throws Exception {
        BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        Logger log = Logger.getLogger(LockService.class.getName());
        log.setFilter(entry -> !entry.getMessage().contains("watchDirectory") || warnings.add(entry.getMessage()));
        try (Hold hold = own.lock(name)) {
            other.watch(name, file -> {});
            own.write(name + "/state", "", WriteOption.fencedBy(hold));
            assertTrue(warnings.take().startsWith(name));
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void aWatchedDirectoryHasNoLocks() throws Exception {
        BlockingQueue<List<String>> seen = new LinkedBlockingQueue<>();
        own.lock(name);
        own.lock(name + "/a/lock");
        other.watchDirectory(name, files -> seen.add(List.copyOf(files.keySet())));
        assertEquals(List.of(), seen.take());
        own.write(name + "/a/state", "");
        assertEquals(List.of("a/state"), seen.take());
        assertEquals("not-a-directory", codeOf(() -> other.watchDirectory(name + "/a/state", files -> {})));
    }
}
