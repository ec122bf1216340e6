package io.lockservice.client.service;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellFile;
import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.Subscription;
import io.lockservice.VersionMismatchException;
import io.lockservice.WriteOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class FilesTest extends ServiceFixture {
    private String directory() {
        return name.substring(0, name.lastIndexOf('/'));
    }

    @Test
    void filesAreWrittenListedAndDeleted() throws Exception {
        assertEquals(List.of(), own.list(directory()));
        byte[] bytes = {0, -1, 10};
        String first = own.write(name, bytes, WriteOption.ifMissing());
        assertEquals(Optional.of(new CellFile(bytes, first)), own.read(name));
        String second = own.async().write(name, "größe").get();
        own.write(directory() + "/a b/below", "");
        assertEquals(List.of("a b", "node"), own.list(directory()));
        assertTrue(own.list("/ls/test").contains(directory().substring("/ls/local/".length())));
        assertThrows(VersionMismatchException.class, () -> own.write(name, "", WriteOption.ifMissing()));
        assertThrows(VersionMismatchException.class, () -> own.delete(name, WriteOption.ifVersion(first)));
        assertEquals("not-empty", codeOf(() -> own.delete(directory())));
        assertTrue(own.delete(name, WriteOption.ifVersion(second)));
        assertFalse(own.delete(name));
    }

    @Test
    void anInvalidArgumentChangesNothing() throws Exception {
        own.write(name, "kept");
        for (Executable call : List.<Executable>of(
                () -> own.write(name, "", WriteOption.ifVersion("")),
                () -> own.write(name, "", WriteOption.ifVersion("*")),
                () -> own.write(name, "", new WriteOption() {}),
                () -> own.write("app/size", ""),
                () -> own.delete(name, WriteOption.ifMissing()),
                () -> own.delete(name, WriteOption.ephemeral()),
                () -> own.request("PATCH", "/v1/cell", ""),
                () -> own.request("GET", "/v1/cell\r\nHost: a", ""),
                () -> own.resolve("a/b"))) {
            assertThrows(IllegalArgumentException.class, call);
        }
        assertThrows(RuntimeException.class, () -> own.write(name, "", WriteOption.fencedBy("")));
        assertInstanceOf(
                IllegalArgumentException.class,
                assertThrows(ExecutionException.class, own.async().read("size")::get)
                        .getCause());
        assertEquals("kept", own.read(name).orElseThrow().text());
    }

    @Test
    void anEphemeralFileEndsWithItsClient() throws Exception {
        own.write(name, "here", WriteOption.ephemeral());
        assertThrows(VersionMismatchException.class, () -> other.write(name, "", WriteOption.ephemeral()));
        own.write(name, "still here");
        own.close();
        assertEquals(Optional.empty(), other.read(name));
    }

    @Test
    void aTransactionDoesAllOrNothing() throws Exception {
        String version = own.write(name, "old");
        String second = name + "-2";
        assertThrows(
                VersionMismatchException.class,
                own.transaction().ifMissing(name).write(second, "")::commit);
        assertEquals("no-such-node", codeOf(own.transaction().write(second, "").delete(name + "-3")::commit));
        Hold released = own.lock(name);
        released.close();
        assertThrows(
                LockLostException.class, own.transaction().fencedBy(released).write(second, "")::commit);
        assertEquals(List.of("node"), own.list(directory()));

        try (Hold hold = own.lock(name + "-lock")) {
            Map<String, CellFile> files = own.transaction()
                    .fencedBy(hold)
                    .ifVersion(name, version)
                    .read(name)
                    .write(second, "new")
                    .commitAsync()
                    .get();
            assertEquals(
                    Map.of(
                            name,
                            own.read(name).orElseThrow(),
                            second,
                            own.read(second).orElseThrow()),
                    files);
        }
    }

    @Test
    void aSlowListenerGetsTheNewestContentAndMayCallTheClient() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Semaphore mayReturn = new Semaphore(1);
        Subscription watch = own.watch(name, file -> {
            own.list(directory());
            seen.add(file.map(CellFile::text).orElse("-"));
            mayReturn.acquire();
        });
        assertEquals("-", seen.poll());
        other.write(name, "first");
        assertEquals("first", seen.take());
        for (int i = 1; i <= 20; i++) {
            own.write(name, "write " + i);
        }
        mayReturn.release(100);
        until("the listener has the last write", seen::take, "write 20"::equals);
        other.delete(name);
        assertEquals("-", seen.take());
        watch.close();
    }

    @Test
    void aWatchOutlastsAFailureOfItsListener() throws Exception {
        CompletableFuture<String> seen = new CompletableFuture<>();
        own.watch(name, file -> seen.complete(file.orElseThrow().text()));
        other.write(name, "there");
        assertEquals("there", seen.get());
        assertEquals("not-a-file", codeOf(() -> own.watch(directory(), file -> {})));
    }
}
