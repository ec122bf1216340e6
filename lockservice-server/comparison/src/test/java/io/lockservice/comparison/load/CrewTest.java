package io.lockservice.comparison.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.comparison.system.Client;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class CrewTest {
    private static final int OVERDUE = 10_000;

    private final Client unused = (Client) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Client.class}, (client, method, arguments) -> null);

    @Test
    void operationsThatAreOverdueAtTheEndAreStillMeasured() {
        long pastNanos = System.nanoTime();
        Pace late = (client, turn) -> turn < OVERDUE ? OptionalLong.of(pastNanos) : OptionalLong.empty();
        AtomicInteger measured = new AtomicInteger();
        Recorder counting = (client, beginNanos, endNanos, failure) -> {
            if (beginNanos == pastNanos) {
                measured.incrementAndGet();
            }
        };

        Crew.start(
                        List.of(new Participant(0, unused)),
                        each -> CompletableFuture.completedFuture(true),
                        late,
                        1,
                        counting)
                .close();

        assertEquals(OVERDUE, measured.get());
    }

    @Test
    void eachClientRepeatsAnOperationExactlyAsOftenAsAsked() throws InterruptedException {
        List<Participant> clients = List.of(new Participant(0, unused), new Participant(1, unused));
        Tally tally = Crew.repeat(clients, each -> CompletableFuture.supplyAsync(() -> true), 50);
        assertEquals(100, tally.operations());
        assertEquals(1, tally.unfairness());
    }
}
