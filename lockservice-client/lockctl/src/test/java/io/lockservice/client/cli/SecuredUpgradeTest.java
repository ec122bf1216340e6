package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.local.LocalCell;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cell with tokens from the previous release while its programs run, and closes it. The other upgrades are in the
 * server's {@code UpgradeTest}, which has no {@code lockctl}.
 */
@Tag("releases")
@Timeout(400)
class SecuredUpgradeTest {
    private static final long PATIENCE_MS = 120_000;

    private final CellProcesses cell;

    SecuredUpgradeTest(@TempDir Path directory) throws IOException {
        cell = new CellProcesses(directory);
        cell.configure(Tokens.settings(directory));
        cell.useRelease(Release.PREVIOUS);
    }

    private Ran run(String line) {
        return Ran.with(Tokens.environment(List.of(cell.urls()), "operator"), "", (line + " --timeout 120").split(" "));
    }

    private LockServiceClient client(String principal) {
        return LockServiceClient.connect(ClientOptions.of(cell.urls())
                .bearerToken(LocalCell.tokenOf(principal))
                .operationTimeoutMs(PATIENCE_MS));
    }

    @Test
    void noProgramIsLockedOutUntilTheOperatorClosesTheCell() throws Exception {
        cell.startAll();
        try (cell;
                LockServiceClient web = client("a-web");
                LockServiceClient api = client("b-api")) {
            run("status").done();
            Session session = result(web.openSession(SessionOptions.named("web").withLeaseMs(PATIENCE_MS)));
            HeldLock held =
                    result(DistributedLock.of(session).acquireAsync("/ls/local/primary", LockOptions.exclusive()));
            Writer work = new Writer(session::execute, "/ls/local/a/state", held.sequencer());
            Writer aclFile = new Writer(api::execute, "/ls/local/acl/b", "");
            anEarlierCellSaysWhatItCannotDo();

            for (int id = 1; id <= 3; id++) {
                cell.signal(id, "TERM");
                cell.awaitExit(id);
                cell.useCurrent();
                cell.start(id);
                until("replica " + id + " is ready", new ReplicaProbe(cell.urls()[id - 1], -1, null)::isReady);
                work.awaitMore();
                aclFile.awaitMore();
            }
            assertWarned();
            run("acl rule --all a /ls/local/a").failed(1, "without strict ACLs");
            Caller operator = new Caller(cell.urls()[0], "operator");
            operator.must(
                    "PUT",
                    "/v1/files/ls/local/services/db/a?parents=true",
                    "",
                    "{\"address\":\"127.0.0.1\",\"port\":1}");
            run("drain db a").failed(1, "lockctl upgrade finish");
            run("upgrade finish").done();
            run("drain db a").done();
            aclFile.awaitMore();
            assertWarned();

            assertTrue(run("acl strict").done().out().contains("no member can go back"));
            assertTrue(aclFile.failure.join().toString().contains("permission-denied"), aclFile.failure::toString);
            work.awaitMore();
            assertFalse(run("status").done().out().contains("strict ACLs are off"));
            run("acl check").done();
            // The cell finds the sessions from before, although they have not recorded their principal.
            assertTrue(run("sessions --principal a-web --end").out().contains("released /ls/test/primary"));
        }
    }

    private void anEarlierCellSaysWhatItCannotDo() {
        for (String line : new String[] {
            "acl check",
            "acl strict",
            "acl rule --all a /ls/local/a",
            "acl set --read a,b /ls/local/a",
            "sessions --principal a-web"
        }) {
            run(line).failed(1, "the cell runs an earlier version");
        }
        run("acl add a a-web").done();
        run("acl set -r --all a /ls/local/a").done();
        assertTrue(run("acl show /ls/local/a/state").done().out().contains("a-web"));
    }

    private void assertWarned() {
        assertTrue(run("status").done().out().contains("lockctl acl strict"));
        Ran check = run("acl check --json");
        assertEquals(4, check.status(), check::toString);
        assertTrue(check.json().findValuesAsText("code").contains("not-closed"), check::toString);
    }

    /** A program that writes a file again and again, until a write fails. */
    private static final class Writer {
        private static final int MORE = 3;

        private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        private final Semaphore written = new Semaphore(0);
        private final Function<Operation, Future<?>> client;
        private final Operation write;

        Writer(Function<Operation, Future<?>> client, String name, String sequencer) throws InterruptedException {
            Operation plain =
                    Operation.put("/v1/files" + name + "?parents=true").withBody(Buffer.buffer("b-api\n"));
            this.client = client;
            this.write = sequencer.isEmpty() ? plain : plain.fencedBy(sequencer);
            write();
            awaitMore();
        }

        private void write() {
            client.apply(write)
                    .onSuccess(done -> {
                        written.release();
                        // At full speed it would take the processor from replicas that are starting.
                        CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS)
                                .execute(this::write);
                    })
                    .onFailure(failed -> {
                        failure.complete(failed);
                        written.release(MORE);
                    });
        }

        void awaitMore() throws InterruptedException {
            written.drainPermits();
            if (!failure.isDone()) {
                written.acquire(MORE);
            }
            assertFalse(failure.isDone(), () -> "the program has failed: " + failure.join());
        }
    }
}
