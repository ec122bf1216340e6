package io.lockservice.client.service;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellException;
import io.lockservice.Endpoint;
import io.lockservice.InstanceOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Subscription;
import io.lockservice.UnavailableException;
import io.lockservice.client.CapturedLog;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program that starts while its cell does not answer. */
@Tag("long")
@SuppressWarnings("NullAway.Init")
class BackgroundStartTest extends ServiceFixture {
    private static final Endpoint HERE = Endpoint.of("a", "10.0.0.7", 80);
    private static final SessionOptions SESSIONS = SessionOptions.named("late").withLeaseMs(LONG.toMillis());

    private final Map<String, Object> seen = new ConcurrentHashMap<>();
    private LockServiceClient cutOff;
    private LockService starting;

    @BeforeEach
    void cutOff() {
        cutOff = cell.client("late", options -> options.operationTimeoutMs(1_000));
        cell.partition(cutOff);
        starting = LockServices.over(cutOff, SESSIONS, "", true);
    }

    @AfterEach
    void heal() {
        cell.heal(cutOff);
        cell.close(cutOff);
    }

    private static String codeIn(CompletableFuture<?> failing) {
        Throwable failure = assertThrows(ExecutionException.class, failing::get).getCause();
        return assertInstanceOf(CellException.class, failure).code();
    }

    @Test
    void allThatLastsBeginsWhenTheCellIsBack() throws Exception {
        other.write(name + "/size", "3");
        other.register("wanted", HERE);
        Registration own = starting.register("late", HERE, InstanceOption.down("starting"));
        var _ = own.reportUp();
        List<Subscription> watches = List.of(
                starting.watch(
                        name + "/size",
                        file -> seen.put("file", file.orElseThrow().text())),
                starting.watchDirectory(name, files -> seen.put("directory", List.copyOf(files.keySet()))),
                starting.watchLeader(name + "-leader", leader -> seen.put("leader", leader)),
                result(starting.async().follow("wanted", all -> seen.put("service", all))));
        CompletableFuture<Void> registered = own.started();
        assertFalse(registered.isDone());
        assertEquals(Map.of(), seen);

        cell.heal(cutOff);
        result(registered);
        watches.forEach(each -> result(each.started()));
        assertEquals(
                Map.of("file", "3", "directory", List.of("size"), "leader", Optional.empty(), "service", List.of(HERE)),
                seen);
        until("the last report has arrived", () -> other.resolve("late").equals(List.of(HERE)));
    }

    @Test
    void onlyTheFirstCallWaitsForTheTimeout() throws Exception {
        starting.watch(name, file -> {});
        // The loop begins the call, and then runs this task.
        CompletableFuture<Registration> second = starting.async().register("second", HERE);
        Calls calls = ((AsyncService) starting.async()).calls();
        assertEquals(2, result(calls.loop.call(() -> Future.succeededFuture(calls.startsInBackground.size()))));
        result(second);
    }

    @Test
    void withoutTheOptionTheCallsFail() {
        LockService strict = LockServices.over(cutOff, SESSIONS);
        assertThrows(UnavailableException.class, () -> strict.register("strict", HERE));
        assertThrows(UnavailableException.class, () -> strict.watch(name, file -> {}));
    }

    @Test
    void aRefusalFailsTheCall() throws Exception {
        LockService reaching = LockServices.over(client, SESSIONS, "", true);
        other.write(name + "/file", "");
        assertEquals("not-a-file", codeOf(() -> reaching.watch(name, file -> {})));
        assertEquals("bad-request", codeOf(() -> reaching.register("refused", HERE.withTags("x".repeat(100)))));
    }

    @Test
    void aLaterRefusalIsLoggedAndTheClientTriesOn() throws Exception {
        other.write(name + "/file", "");
        try (CapturedLog log = new CapturedLog(LockService.class)) {
            Subscription watch = starting.watch(name, file -> seen.put("file", file));
            Registration invalid = starting.register("invalid", HERE.withTags("x".repeat(100)));
            cell.heal(cutOff);
            assertEquals("not-a-file", codeIn(watch.started()));
            assertEquals("bad-request", codeIn(invalid.started()));
            until("the log has the refusal", () -> log.messages().toString().contains("not-a-file"));

            other.delete(name + "/file");
            other.delete(name);
            until("the watch starts", () -> result(watch.started().handle((done, failure) -> failure == null)));
            assertEquals(Map.of("file", Optional.empty()), seen);
        }
    }

    @Test
    void whatIsClosedNeverBegins() throws Exception {
        Subscription watch = starting.watch(name, file -> seen.put("file", file));
        Registration own = starting.register("closed", HERE);
        List<CompletableFuture<Void>> waits = List.of(watch.started(), own.started());
        watch.close();
        own.close();
        waits.forEach(each -> assertEquals("closed", codeIn(each)));

        cell.heal(cutOff);
        result(starting.register("open", HERE).started());
        assertEquals(List.of(), other.resolve("closed"));
        assertTrue(seen.isEmpty());
    }
}
