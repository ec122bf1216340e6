package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;

/** The status of an application in the cell, from its start to its end. */
@Tag("slow")
@Timeout(180)
@LockServiceTest(cellPerTest = true, replicas = 1)
@ExtendWith(OutputCaptureExtension.class)
class InstanceStatusTest {
    private static final String NO_WAIT = "--lockservice.registration.drain-time=0";
    private static final String ENDPOINT = "/actuator/serviceregistry";

    private final BlockingQueue<List<ServiceInstance>> seen = new LinkedBlockingQueue<>();

    /** What the indicator {@code db} does: returns {@code up} or {@code down}, throws or hangs. */
    private volatile Callable<String> database = () -> "up";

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
            assertEquals("down the application rejects traffic", text(seen.take()));
            set(http, "UP");
            assertEquals("DOWN", get(http, ENDPOINT), "an operator cannot make it ready");

            set(http, "OUT_OF_SERVICE");
            assertEquals("draining set through Spring Cloud", text(seen.take()));
            AvailabilityChangeEvent.publish(web, ReadinessState.ACCEPTING_TRAFFIC);
            assertEquals("OUT_OF_SERVICE", get(http, ENDPOINT), "readiness does not undo what the operator did");
            set(http, "UP");
            await("up");
            assertEquals("UP", get(http, ENDPOINT));
        }
        await("gone");
    }

    /** An application with the indicator {@code db} in its readiness group. The indicators' package depends on Spring Boot's version. */
    private SpringApplicationBuilder withDatabase(LockServiceCell cell, String kind) throws ClassNotFoundException {
        String boot4 = "org.springframework.boot.health.contributor.";
        String prefix = ClassUtils.isPresent(boot4 + kind, null) ? boot4 : "org.springframework.boot.actuate.health.";
        Class<?> type = Class.forName(prefix + kind);
        Callable<Object> health = () -> {
            Object builder =
                    Class.forName(prefix + "Health").getMethod(database.call()).invoke(null);
            builder.getClass()
                    .getMethod("withDetail", String.class, Object.class)
                    .invoke(builder, "password", "secret");
            return builder.getClass().getMethod("build").invoke(builder);
        };
        Object indicator =
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(health, given);
                    } else if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(self, method, given);
                    }
                    return kind.startsWith("Reactive") ? Mono.fromCallable(health) : health.call();
                });
        return WebInstance.of(cell, "a")
                .initializers((ApplicationContextInitializer<GenericApplicationContext>)
                        context -> context.getBeanFactory().registerSingleton("db", indicator))
                .properties(
                        "logging.level.io.lockservice.spring=info",
                        "lockservice.registration.drain-time=0",
                        "lockservice.registration.readiness.interval=100ms",
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.group.readiness.include=readinessState,db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HealthIndicator", "ReactiveHealthIndicator"})
    void theStatusFollowsTheReadinessGroup(String kind, LockServiceCell cell, CapturedOutput log) throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        database = () -> "down";
        try (ConfigurableApplicationContext web =
                withDatabase(cell, kind).run("--lockservice.registration.readiness.timeout=1s")) {
            assertTrue(log.getAll().contains("follows the ReadinessState and the health group readiness"));
            for (String now = ""; !now.equals("down not ready: db"); ) {
                now = text(seen.take());
                assertTrue(now.startsWith("down"), now);
            }
            database = () -> "up";
            await("up");
            database = () -> {
                throw new IllegalStateException("the password is secret");
            };
            await("down not ready: an indicator threw java.lang.IllegalStateException");
            database = () -> {
                Instances.workUntil(over);
                return "up";
            };
            await("down not ready: the indicators took more than 1000 ms");
            database = () -> "unknown";
            await("up");
            AvailabilityChangeEvent.publish(web, ReadinessState.REFUSING_TRAFFIC);
            await("down the application rejects traffic");
            // The application stops although indicators still hang.
        } finally {
            over.countDown();
        }
        await("gone");
    }

    @Test
    void aGroupThatPassesLateDoesNotUndoTheDrain(LockServiceCell cell) throws Exception {
        Set<Thread> ofOtherTests = Thread.getAllStackTraces().keySet();
        ConfigurableApplicationContext web = withDatabase(cell, "HealthIndicator")
                .run("--lockservice.registration.drain-time=1h", "--lockservice.registration.readiness.timeout=1h");
        await("up");
        database = () -> "down";
        await("down not ready: db");
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch draining = new CountDownLatch(1);
        database = () -> {
            asked.countDown();
            draining.await();
            return "up";
        };
        asked.await();
        Thread closing = new Thread(web::close);
        closing.start();
        try {
            await("draining the application is stopping");
            draining.countDown();
            for (Thread each : Thread.getAllStackTraces().keySet()) {
                if (each.getName().equals("lockservice-readiness") && !ofOtherTests.contains(each)) {
                    each.join();
                }
            }
        } finally {
            closing.interrupt();
            closing.join();
        }
        assertEquals("gone", text(seen.take()));
    }

    @ParameterizedTest
    @CsvSource({
        "lockservice.registration.readiness.enabled=false, lockservice.registration.readiness.enabled is false",
        "management.endpoint.health.access=none, the application has no health endpoint"
    })
    void withoutTheGroupTheLogSaysSo(String property, String why, LockServiceCell cell, CapturedOutput log)
            throws Exception {
        database = () -> "down";
        try (ConfigurableApplicationContext web =
                withDatabase(cell, "HealthIndicator").run("--" + property)) {
            assertEquals(WebInstance.port(web), await("up").get(0).port());
            assertTrue(log.getAll().contains("but no health indicator, because " + why), log::getAll);
        }
    }

    @Test
    void thereIsNoGroupWithoutTheActuator() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setClassLoader(
                    new FilteredClassLoader("org.springframework.boot.health", "org.springframework.boot.actuate"));
            context.refresh();
            assertNull(ReadinessGroup.of(context));
        }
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
