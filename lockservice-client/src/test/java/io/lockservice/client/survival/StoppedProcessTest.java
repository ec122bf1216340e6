package io.lockservice.client.survival;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.fencing.FencingPolicy;
import io.lockservice.client.fencing.TokenGuard;
import io.lockservice.client.fencing.VertxSequencerFilter;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.process.RunningProgram;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader's process is stopped by SIGSTOP for longer than its lease, and continues. This is a real process with all its
 * threads.
 */
@Tag("slow")
class StoppedProcessTest extends CellTest {
    static final String ELECTION = "/ls/test/office";
    static final long LEASE_MS = 1_000;

    private final Vertx vertx = Vertx.vertx();
    private final List<RunningProgram> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(RunningProgram::close);
        result(vertx.close());
    }

    @Test
    void itsLeadershipIsOverBeforeItRunsAnotherStepAndItsWriteIsRefused() throws Exception {
        TokenGuard guard = TokenGuard.inMemory();
        HttpServer guarded = result(vertx.createHttpServer()
                .requestHandler(VertxSequencerFilter.before(
                        request -> request.body().onSuccess(request.response()::end),
                        FencingPolicy.forWrites(guard, ELECTION)))
                .listen(0, "127.0.0.1"));
        RunningProgram candidate = candidate("http://127.0.0.1:" + guarded.actualPort() + "/plan");
        long token = Long.parseLong(candidate.awaitLine("elected ").text().substring("elected ".length()));
        candidate.awaitLine("step");
        candidate.signal("STOP");
        LockServiceClient other = client();
        HeldLock lock = result(other.openSession(SessionOptions.named("other"))
                .compose(session -> DistributedLock.of(session).acquireAsync(ELECTION, LockOptions.exclusive())));
        assertTrue(lock.token() > token);
        guard.admit(ELECTION, lock.token());
        // Its pipe has been empty for a while, so all later lines are printed after it continues.
        candidate.rest();
        candidate.signal("CONT");
        int steps = 0;
        String line = candidate.awaitLine("").text();
        while (line.equals("step")) {
            steps++;
            line = candidate.awaitLine("").text();
        }
        assertTrue(steps <= 1, steps + " steps, of which only one can have been checked before it was stopped");
        assertEquals("over", line);
        assertEquals("late write: 412", candidate.awaitLine("late").text());
        assertEquals(lock.token(), guard.largest(ELECTION).orElseThrow());
    }

    private RunningProgram candidate(String guardedUrl) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(guardedUrl));
        arguments.addAll(Arrays.asList(cell.urls()));
        RunningProgram process = RunningProgram.start(StoppedCandidate.class, arguments);
        started.add(process);
        return process;
    }
}
