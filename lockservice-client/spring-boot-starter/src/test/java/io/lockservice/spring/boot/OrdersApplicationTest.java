package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.orders.OrdersApplication;
import com.example.reports.ShedLockJob;
import io.lockservice.LeadershipEvent;
import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.observe.ClientObserver;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.support.GenericApplicationContext;

/** Two instances of the application in docs/using/spring-boot.md, with a real cell. */
@Tag("long")
@LockServiceTest
class OrdersApplicationTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private final BlockingQueue<ConfigurableApplicationContext> leaders = new LinkedBlockingQueue<>();
    private final CountDownLatch cleaned = new CountDownLatch(1);

    private ConfigurableApplicationContext start(LockServiceCell cell) {
        return new SpringApplicationBuilder(OrdersApplication.class, ShedLockJob.class)
                .initializers((ApplicationContextInitializer<GenericApplicationContext>) this::watch)
                .run(
                        "--server.port=0",
                        "--spring.application.name=orders",
                        "--spring.cloud.loadbalancer.cache.enabled=false",
                        "--management.endpoints.web.exposure.include=*",
                        "--management.endpoint.health.show-details=always",
                        "--lockservice.urls=" + String.join(",", cell.urls()));
    }

    /** Notes when the instance leads, and when a scheduled task has acquired its lock. */
    private void watch(GenericApplicationContext context) {
        context.addApplicationListener((ApplicationListener<ApplicationEvent>) event -> {
            if (event instanceof PayloadApplicationEvent<?> sent
                    && sent.getPayload() instanceof LeadershipEvent change
                    && change.leads()) {
                leaders.add(context);
            }
        });
        context.registerBean(
                "watch",
                SmartInitializingSingleton.class,
                () -> () -> context.getBean(LockServiceClient.class).observers().add(new ClientObserver() {
                    @Override
                    public void operation(String method, String path, Outcome outcome, int retries, long nanos) {
                        if (path.equals("/v1/locks/ls/local/orders/shedlock/cleanup") && outcome == Outcome.DONE) {
                            cleaned.countDown();
                        }
                    }
                }));
    }

    private String get(ConfigurableApplicationContext from, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + from.getEnvironment().getProperty("local.server.port") + path);
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return response.body();
    }

    private ConfigurableApplicationContext nextLeader() throws InterruptedException {
        ConfigurableApplicationContext leader = leaders.poll(60, TimeUnit.SECONDS);
        assertNotNull(leader);
        return leader;
    }

    @Test
    void twoInstancesShareTheirWork(LockServiceCell cell) throws Exception {
        ConfigurableApplicationContext first = start(cell);
        ConfigurableApplicationContext second = start(cell);
        assertTrue(cleaned.await(60, TimeUnit.SECONDS), "@SchedulerLock");
        LockService service = first.getBean(LockService.class);
        until("@Once", () -> service.read("/ls/local/orders/jobs/report").isPresent());
        assertTrue(first.containsBean("taskScheduler"), "Spring Boot still configures its scheduler");
        ConfigurableApplicationContext leader = nextLeader();
        ConfigurableApplicationContext other = leader.equals(first) ? second : first;

        cell.killLeader();
        boolean isBoot3 = SpringBootVersion.getVersion().startsWith("3.");
        assertTrue(get(other, "/actuator/health").contains(isBoot3 ? "\"orders\"" : "\"faultTolerance\":0"));
        assertEquals("another instance has 3", get(other, "/ask"));
        assertTrue(get(other, "/actuator/metrics").contains("lockservice.client.operations"));

        Session session = other.getBean(Session.class);
        assertTrue(session.isSafe());
        assertNotSame(session, other.getBean(Session.class), "each place may close its own");

        leader.close();
        assertEquals(other, nextLeader(), "a stopped leader hands over");
        DiscoveryClient discovery = other.getBean(DiscoveryClient.class);
        assertEquals(1, discovery.getInstances("orders").size(), "a stopped instance is gone");
        other.close();
    }
}
