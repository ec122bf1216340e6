package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

/** The status of an application in the cell, from its start to its end. */
@Tag("long")
@Timeout(180)
@LockServiceTest(cellPerTest = true, replicas = 1)
class InstanceStatusTest {
    private static final String NO_WAIT = "--lockservice.registration.drain-time=0";
    private static final String ENDPOINT = "/actuator/serviceregistry";

    private final BlockingQueue<List<ServiceInstance>> seen = new LinkedBlockingQueue<>();

    @BeforeEach
    void watch(LockServiceCell cell) throws InterruptedException {
        LockServiceCell.await(Service.ofAnyStatus(cell.client("watcher"), "web"))
                .addListener(change -> seen.add(change.instances()));
        assertEquals(List.of(), seen.take());
    }

    private static String text(List<ServiceInstance> instances) {
        return instances.stream()
                .map(each ->
                        (each.health().status().label() + " " + each.health().reason()).strip())
                .findFirst()
                .orElse("gone");
    }

    /** Waits for a status, and skips those before it. */
    private List<ServiceInstance> await(String status) throws InterruptedException {
        List<ServiceInstance> now;
        do {
            now = seen.take();
        } while (!text(now).equals(status));
        return now;
    }

    private static RestClient http(ConfigurableApplicationContext to) {
        return RestClient.create("http://127.0.0.1:" + WebInstance.port(to));
    }

    private static @Nullable String get(RestClient http, String path) {
        return http.get().uri(path).retrieve().body(String.class);
    }

    private static void set(RestClient http, String status) {
        http.post()
                .uri(ENDPOINT)
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("status", status))
                .retrieve()
                .toBodilessEntity();
    }

    @Test
    void theStatusFollowsReadinessAndTheOperator(LockServiceCell cell) throws Exception {
        ApplicationRunner runner = arguments -> assertEquals("down the application is starting", text(seen.take()));
        try (ConfigurableApplicationContext web = WebInstance.of(cell, "a")
                .initializers((ApplicationContextInitializer<GenericApplicationContext>)
                        context -> context.registerBean(ApplicationRunner.class, () -> runner))
                .run(NO_WAIT, "--management.endpoints.web.exposure.include=serviceregistry")) {
            assertEquals("up", text(seen.take()));
            RestClient http = http(web);
            AvailabilityChangeEvent.publish(web, ReadinessState.REFUSING_TRAFFIC);
            assertEquals("down the application refuses traffic", text(seen.take()));
            set(http, "UP");
            assertEquals("DOWN", get(http, ENDPOINT), "an operator cannot make it ready");

            set(http, "OUT_OF_SERVICE");
            assertEquals("draining set through Spring Cloud", text(seen.take()));
            AvailabilityChangeEvent.publish(web, ReadinessState.ACCEPTING_TRAFFIC);
            assertEquals("OUT_OF_SERVICE", get(http, ENDPOINT), "readiness does not undo what the operator did");
            set(http, "UP");
            assertEquals("up", text(seen.take()));
            assertEquals("UP", get(http, ENDPOINT));
        }
        await("gone");
    }

    @Test
    void aDrainingApplicationStillServes(LockServiceCell cell) throws Exception {
        ConfigurableApplicationContext web = WebInstance.of(cell, "a").run("--lockservice.registration.drain-time=1h");
        await("up");
        RestClient http = http(web);
        Thread closing = new Thread(web::close);
        closing.start();
        try {
            await("draining the application is stopping");
            assertEquals("a", get(http, "/who"));
        } finally {
            closing.interrupt();
            closing.join();
        }
        await("gone");
    }

    @Test
    void aStoppedContextIsGoneAndComesBackWithItsNewPort(LockServiceCell cell) throws Exception {
        try (ConfigurableApplicationContext web = WebInstance.of(cell, "a").run(NO_WAIT)) {
            await("up");
            web.stop();
            await("gone");
            web.start();
            assertEquals(WebInstance.port(web), await("up").get(0).port());
            assertEquals("a", get(http(web), "/who"));
        }
    }
}
