package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.LockService;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.service.LockServices;
import io.lockservice.client.testkit.LockServiceCell;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Instances of one application, with a diary of what they do. Each has a network of its name. */
final class Instances implements AutoCloseable {
    static final String ROLE = "lockservice.leader.role=dispatcher";

    final String directory = "/ls/local/" + UUID.randomUUID();
    final String leadership = directory + "/locks/dispatcher";
    final BlockingQueue<String> diary = new LinkedBlockingQueue<>();
    private final LockServiceCell cell;
    private final LockService observer;
    private final List<AnnotationConfigApplicationContext> all = new ArrayList<>();

    Instances(LockServiceCell cell) {
        this.cell = cell;
        this.observer = LockServices.over(cell.client("observer"), SessionOptions.named("observer"));
    }

    @ImportAutoConfiguration({
        LockServiceAutoConfiguration.class,
        LockServiceIntegrationAutoConfiguration.class,
        LockServiceMethodsAutoConfiguration.class,
        LockServiceShedLockAutoConfiguration.class,
        LockServiceTransactionAutoConfiguration.class
    })
    static final class Starter {}

    AnnotationConfigApplicationContext start(String name, String... properties) {
        return start(name, context -> {}, properties);
    }

    /** The beans of {@code own} are created before those of the starter, as in an application. */
    AnnotationConfigApplicationContext start(
            String name, Consumer<AnnotationConfigApplicationContext> own, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "lockservice.urls="
                                + String.join(",", cell.network(name).urls()),
                        "lockservice.client.follow-leader=false",
                        "lockservice.directory=" + directory,
                        "lockservice.instance-id=" + name)
                .and(properties)
                .applyTo(context);
        on(context, OnGrantedEvent.class, event -> diary.add(name + " leads"));
        on(context, OnRevokedEvent.class, event -> diary.add(name + " is revoked"));
        own.accept(context);
        context.register(Starter.class);
        context.refresh();
        all.add(context);
        return context;
    }

    static <E extends ApplicationEvent> void on(
            AnnotationConfigApplicationContext context, Class<E> type, Consumer<E> listener) {
        context.addApplicationListener((ApplicationListener<ApplicationEvent>) event -> {
            if (type.isInstance(event)) {
                listener.accept(type.cast(event));
            }
        });
    }

    void expect(String... entries) throws InterruptedException {
        for (String entry : entries) {
            assertEquals(entry, diary.poll(30, TimeUnit.SECONDS));
        }
    }

    /** Who holds the lock, as the cell says; empty if it is free. */
    String holder(String name) {
        return observer.async()
                .leader(name)
                .join()
                .map(leader -> leader.client().replace("application on ", ""))
                .orElse("");
    }

    /** Waits until the role {@code dispatcher} has so many candidates, with its leader. */
    void awaitCandidates(int count) {
        until("all candidates stand", () -> observer.candidates(leadership).size() == count);
    }

    /** Work that ignores interrupts. */
    static void workUntil(CountDownLatch over) {
        while (over.getCount() > 0) {
            try {
                over.await();
            } catch (InterruptedException e) {
                // Goes on.
            }
        }
    }

    @Override
    public void close() {
        all.forEach(AnnotationConfigApplicationContext::close);
        observer.close();
    }
}
