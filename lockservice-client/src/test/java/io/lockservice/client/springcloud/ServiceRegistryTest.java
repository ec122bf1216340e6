package io.lockservice.client.springcloud;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.virtual.ReplicaMode;
import io.lockservice.client.virtual.VirtualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Spring Cloud's registration. On virtual time, which stands still while a thread waits. */
@Timeout(60)
class ServiceRegistryTest {
    private static final LockServiceRegistration WEB =
            LockServiceRegistration.of("web", "1", Instance.at("10.0.0.1", 80));

    private final ClientFixture fixture = new ClientFixture();
    private final VirtualTime.Machine machine = fixture.time.machine();
    private final NameRegistry names =
            NameRegistry.of(fixture.client(machine, ClientOptions.of(ClientFixture.A)), "web on host a");

    /** Waits for almost nothing: on this clock nothing happens meanwhile. */
    private final LockServiceServiceRegistry registry = LockServiceServiceRegistry.of(names, 1);

    private List<String> found() {
        fixture.time.advanceMs(200);
        return fixture.cell.addresses("web");
    }

    private String status() {
        return registry.getStatus(WEB);
    }

    @Test
    void anInstanceStaysRegisteredUntilItIsDeregistered() {
        assertEquals("UNKNOWN", status());
        registry.register(WEB);
        assertEquals("DOWN", status(), "the cell does not have it yet");
        assertEquals(List.of("10.0.0.1:80"), found());
        assertEquals("UP", status());
        fixture.cell.endAllSessions();
        fixture.time.advanceMs(20_000);
        assertEquals(List.of("10.0.0.1:80"), found());
        registry.register(LockServiceRegistration.of("web", "1", Instance.at("10.0.0.2", 80)));
        assertEquals(List.of("10.0.0.2:80"), found());
        registry.deregister(WEB);
        assertEquals(List.of(), found());
        assertEquals("UNKNOWN", status());
        registry.deregister(WEB);
        registry.register(null);
        registry.deregister(null);
    }

    @Test
    void anApplicationStartsAlsoWhileTheCellIsAway() {
        fixture.network.all(ReplicaMode.REFUSING);
        registry.register(WEB);
        fixture.time.advanceMs(60_000);
        assertEquals("DOWN", status());
        fixture.network.all(ReplicaMode.UP);
        fixture.time.advanceMs(10_000);
        assertEquals("UP", status());
        fixture.network.all(ReplicaMode.REFUSING);
        registry.deregister(WEB);
        fixture.network.all(ReplicaMode.UP);
        fixture.time.advanceMs(30_000);
        assertEquals(List.of(), found(), "what could not be taken away at once is later");
    }

    @Test
    void anInstanceThatIsOutOfServiceIsNotFound() {
        registry.register(WEB);
        assertEquals(1, found().size());
        registry.setStatus(WEB, "OUT_OF_SERVICE");
        assertEquals(List.of(), found());
        assertEquals("OUT_OF_SERVICE", status());
        registry.setStatus(WEB, "down");
        assertEquals("DOWN", status());
        registry.setStatus(WEB, "UP");
        assertEquals(1, found().size());
        assertEquals("UP", status());
        assertThrows(IllegalArgumentException.class, () -> registry.setStatus(WEB, "STARTING"));
        registry.setStatus(WEB, "DOWN");
        registry.setStatus(WEB, "UP");
        assertEquals(1, found().size(), "in the order in which it was said");
    }

    @Test
    void closingDeregistersAllInstancesAndTheyCanRegisterAgain() {
        registry.register(WEB);
        registry.register(LockServiceRegistration.of("web", "2", Instance.at("10.0.0.2", 80)));
        assertEquals(2, found().size());
        registry.close();
        assertEquals(List.of(), found());
        registry.register(WEB);
        assertEquals(1, found().size());
    }

    @Test
    void deregisteringWaitsUntilTheCellHasDoneIt() throws Exception {
        LockServiceServiceRegistry patient = LockServiceServiceRegistry.of(names, 30_000);
        patient.register(WEB);
        assertEquals(1, found().size());
        CompletableFuture<Void> left = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            patient.deregister(WEB);
            left.complete(null);
        });
        // Otherwise the thread would run the client's tasks, and count as its event loop.
        machine.pause();
        thread.start();
        until("the thread waits", () -> thread.getState() == Thread.State.TIMED_WAITING || !thread.isAlive());
        assertFalse(left.isDone(), "it did not wait");
        machine.resume();
        while (!fixture.cell.addresses("web").isEmpty()) {
            assertFalse(left.isDone(), "the cell still has the instance");
            fixture.time.advanceMs(1);
        }
        left.get(30, TimeUnit.SECONDS);
    }
}
