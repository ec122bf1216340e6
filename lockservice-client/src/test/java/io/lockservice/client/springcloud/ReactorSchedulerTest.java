package io.lockservice.client.springcloud;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.registry.NameRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** An application may replace Reactor's schedulers. */
class ReactorSchedulerTest {
    @Test
    void aDirectSchedulerDoesNotRunOnTheLoop() throws Exception {
        ClientFixture fixture = new ClientFixture();
        Schedulers.Snapshot before = Schedulers.setFactoryWithSnapshot(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return Schedulers.fromExecutor(Runnable::run);
            }
        });
        try {
            CompletableFuture<Thread> thread = LockServiceReactiveDiscoveryClient.of(
                            NameRegistry.of(fixture.client(), "caller"))
                    .getServices()
                    .count()
                    .map(ignored -> Thread.currentThread())
                    .toFuture();
            fixture.time.advanceMs(200);
            assertNotEquals(Thread.currentThread(), thread.get(30, TimeUnit.SECONDS), "the loop is this thread");
        } finally {
            Schedulers.resetFrom(before);
        }
    }
}
