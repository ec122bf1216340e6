package io.lockservice.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockservice.CellFile;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.virtual.ThreadedProgram;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader, a shard owner, a watch and a registration must not accumulate listeners, timers or other objects while they live. */
class BoundedMemoryTest {
    private static final String APP = "/ls/local/app";
    private static final int PERIODS = 30;

    /** The count varies with the requests in flight. The tolerance is far less than one object for each request or timer. */
    private static final int TOLERANCE = 200;

    @AutoClose
    private final ThreadedProgram program = new ThreadedProgram();

    @Test
    void memoryStaysConstantForAnHour() {
        live(SessionOptions.named("own"), Duration.ofMinutes(2));
    }

    /** The client sends more than a million requests in this test. */
    @Test
    @Tag("slow")
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void memoryStaysConstantForAMonth() {
        program.restartCellDozing();
        live(SessionOptions.named("own").withLeaseMs(Duration.ofMinutes(10).toMillis()), Duration.ofDays(1));
    }

    /** In each period, the watched file and the status of the instance change once. */
    private void live(SessionOptions session, Duration period) {
        LockService service = LockServices.over(program.client, session);
        CompletableFuture<Hold> leader = new CompletableFuture<>();
        CompletableFuture<Hold> shard = new CompletableFuture<>();
        AtomicReference<String> watched = new AtomicReference<>("");
        var candidacy = service.async().startCandidacy(APP + "/leader", hold -> work(hold, leader));
        var shards = program.get(() -> service.ownShards(APP + "/shards", 1, (_, hold) -> work(hold, shard)));
        var watch = program.get(() -> service.watch(
                APP + "/config", file -> watched.set(file.map(CellFile::text).orElse(""))));
        Registration registration = program.get(() -> service.register("web", Endpoint.of("one", "10.0.0.1", 80)));
        program.passUntil("both callbacks run", 5, () -> leader.isDone() && shard.isDone());

        int baseline = 0;
        for (int i = 1; i <= PERIODS; i++) {
            String text = "period " + i;
            program.get(() -> service.write(APP + "/config", text));
            program.finish(i % 2 == 0 ? registration.reportUp() : registration.reportDown(text), 5);
            program.passUntil("the watch reports the write", 5, () -> text.equals(watched.get()));
            program.passUnrecorded(period);

            int retained = program.retainedObjects(service, candidacy, shards, watch, registration);
            if (i == 1) {
                baseline = retained;
            } else {
                assertThat(retained).as("objects after %s", text).isLessThan(baseline + TOLERANCE);
            }
        }
        assertThat(leader.join().isHeld()).isTrue();
        assertThat(shard.join().isHeld()).isTrue();
    }

    private static void work(Hold hold, CompletableFuture<Hold> started) throws InterruptedException {
        started.complete(hold);
        hold.waitLost();
    }
}
