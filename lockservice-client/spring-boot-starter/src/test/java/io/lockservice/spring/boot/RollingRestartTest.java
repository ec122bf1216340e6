package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Instances restart one by one, with the default settings, while a caller without retries sends requests. */
@Tag("slow")
@Timeout(600)
@LockServiceTest
class RollingRestartTest {
    private static final int INSTANCES = Integer.getInteger("rolling.instances", 3);

    private final Map<String, CountDownLatch> answered = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean over;
    private long requests;

    private ConfigurableApplicationContext start(LockServiceCell cell, int number) {
        answered.put("web-" + number, new CountDownLatch(1));
        return WebInstance.of(cell, "web-" + number).run();
    }

    private void awaitRequest(int number) throws InterruptedException {
        assertTrue(answered.getOrDefault("web-" + number, new CountDownLatch(1)).await(60, TimeUnit.SECONDS));
    }

    private void call(RestClient http) {
        for (; !over; requests++) {
            try {
                String who = http.get().uri("http://web/who").retrieve().body(String.class);
                answered.getOrDefault(who, new CountDownLatch(1)).countDown();
            } catch (RuntimeException e) {
                failures.add(e.toString());
            }
        }
    }

    @Test
    void noRequestIsLostEvenIfTheLeaderOfTheCellDies(LockServiceCell cell) throws Exception {
        List<ConfigurableApplicationContext> instances = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(start(cell, i));
        }
        try (ConfigurableApplicationContext caller =
                WebInstance.of(cell, "caller").run("--lockservice.registration.enabled=false")) {
            RestClient http = caller.getBean(RestClient.Builder.class).build();
            Thread calling = new Thread(() -> call(http));
            calling.start();
            try {
                for (int i = 0; i < INSTANCES; i++) {
                    awaitRequest(i);
                    restart(cell, instances, i);
                    awaitRequest(i);
                }
            } finally {
                over = true;
                calling.join();
            }
        } finally {
            instances.parallelStream().forEach(ConfigurableApplicationContext::close);
        }
        System.out.printf("%d of %,d requests to %d instances failed%n", failures.size(), requests, INSTANCES);
        assertEquals(List.of(), failures.stream().distinct().toList());
    }

    /** Every second instance begins to stop while the cell has no leader. */
    private void restart(LockServiceCell cell, List<ConfigurableApplicationContext> instances, int number) {
        if (number % 2 == 1) {
            cell.kill(cell.leader());
        }
        instances.get(number).close();
        instances.set(number, start(cell, number));
        cell.repair();
    }
}
