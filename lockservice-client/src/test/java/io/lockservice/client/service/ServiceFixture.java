package io.lockservice.client.service;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.CellException;
import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Two programs on a cell of one replica. What ends for {@link #other} within a test was given back, because its lease is long. */
@Timeout(120)
@LockServiceTest(replicas = 1)
@SuppressWarnings("NullAway.Init")
abstract class ServiceFixture {
    static final Duration LONG = Duration.ofMinutes(10);

    LockServiceCell cell;
    LockServiceClient client;
    LockService own;
    LockService other;

    /** A name that only this test uses. */
    String name;

    private LockServiceClient ofOther;

    @BeforeEach
    final void connect(LockServiceCell shared, TestInfo test) {
        cell = shared;
        name = "/ls/local/" + test.getTestMethod().orElseThrow().getName() + "/node";
        client = cell.client("own");
        own = withLease(LONG);
        ofOther = cell.client("other");
        other = LockServices.over(ofOther, SessionOptions.named("other").withLeaseMs(LONG.toMillis()));
    }

    @AfterEach
    final void close() {
        cell.close(client);
        cell.close(ofOther);
    }

    final LockService withLease(Duration lease) {
        return LockServices.over(client, SessionOptions.named("own").withLeaseMs(lease.toMillis()));
    }

    final void awaitWaiters(int count) {
        until(
                count + " requests wait",
                () -> ofOther.call(LockApi.getLock(name)).await().waiters().size() == count);
    }

    final void releaseByForce() throws InterruptedException {
        other.request("DELETE", "/v1/locks" + name + "?force=true", "");
    }

    static Background<Boolean> closing(AutoCloseable what) {
        return new Background<>(() -> {
            what.close();
            return true;
        });
    }

    static String codeOf(Executable call) {
        return assertThrows(CellException.class, call).code();
    }

    /** A call on a thread of its own, which the test can interrupt. */
    static final class Background<T> {
        final FutureTask<T> result;
        final Thread thread;

        Background(Callable<T> call) {
            result = new FutureTask<>(call);
            thread = new Thread(result);
            thread.start();
        }

        Throwable failure() {
            return Objects.requireNonNull(
                    assertThrows(ExecutionException.class, result::get).getCause());
        }
    }
}
