package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.leaders.Cleaner;
import com.example.leaders.Importer;
import io.lockservice.CellFile;
import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.LeadershipEvent;
import io.lockservice.Leads;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.metrics.ClientMetrics;
import io.lockservice.client.service.LockServices;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.client.vertx.ElectedVerticle;
import io.lockservice.spring.boot.election.LeaderBeans;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Beans with {@link Leads}, and the events of both kinds of leaders. */
@Tag("long")
@Timeout(300)
@LockServiceTest(replicas = 1)
@SuppressWarnings("NullAway.Init")
class LeaderBeansTest {
    private static final String LONG_LEASE = "lockservice.session.lease=10m";

    private LockServiceCell cell;
    private Instances instances;
    private LockService observer;

    @Leads(value = "${role:dispatcher}", stopTimeout = "${stop:}", maxHold = "${max:}", tag = "${tag:}")
    record Dispatcher(LeaderWork<?> work) implements LeaderWork<Exception> {
        @Override
        public void lead(Hold hold) throws Exception {
            work.lead(hold);
        }
    }

    @Leads(value = "mailer", tag = "leader")
    static final class Tagged implements LeaderWork<RuntimeException> {
        @Override
        public void lead(Hold hold) throws InterruptedException {
            hold.waitLost();
        }
    }

    @Leads("dispatcher")
    static final class NoWork {}

    @EnableScheduling
    static final class Schedules {}

    record Events(BlockingQueue<LeadershipEvent> all) {
        @EventListener
        void changed(LeadershipEvent event) {
            all.add(event);
        }
    }

    /** Has the last phase, like any bean that does not choose one. */
    record Database(BlockingQueue<String> diary, AtomicBoolean isOpen) implements SmartLifecycle {
        @Override
        public void start() {
            isOpen.set(diary.add("database starts"));
        }

        @Override
        public void stop() {
            isOpen.set(false);
            diary.add("database stops");
        }

        @Override
        public boolean isRunning() {
            return isOpen.get();
        }
    }

    @BeforeEach
    void connect(LockServiceCell shared) {
        cell = shared;
        instances = new Instances(cell);
        observer = LockServices.over(cell.client("observer"), SessionOptions.named("observer"));
    }

    @AfterEach
    void close() {
        instances.close();
        observer.close();
    }

    private static Consumer<AnnotationConfigApplicationContext> leader(LeaderWork<?> work) {
        return context -> context.registerBean("dispatcher", Dispatcher.class, () -> new Dispatcher(work));
    }

    private LeaderWork<?> noting(String name) {
        return hold -> {
            instances.diary.add(name + " works");
            hold.waitLost();
        };
    }

    @Test
    void aBeanLosesItsLockAtItsMaximumHoldTimeAndIsElectedAgain() throws InterruptedException {
        instances.start("a", leader(noting("a")), "max=200ms");
        instances.expect("a works", "a works");
        for (String invalid : List.of("max=0s", "max=soon")) {
            String failure = String.valueOf(
                    assertThrows(RuntimeException.class, () -> instances.start("b", leader(noting("b")), invalid)));
            assertTrue(failure.contains("maxHold"), failure);
        }
    }

    @Test
    void theLeaderHasAllBeansUntilItsLastWrite() throws Exception {
        String file = instances.directory + "/position";
        var first = instances.start(
                "a",
                context -> {
                    context.registerBean(Database.class, () -> new Database(instances.diary, new AtomicBoolean()));
                    context.registerBean(ThreadPoolTaskExecutor.class);
                    leader(hold -> {
                                noting("a").lead(hold);
                                String position = context.getBean(ThreadPoolTaskExecutor.class)
                                        .submit(() -> "7")
                                        .get();
                                context.getBean(LockService.class).write(file, position, WriteOption.fencedBy(hold));
                                instances.diary.add("a has saved");
                            })
                            .accept(context);
                },
                LONG_LEASE);
        instances.expect("database starts", "a works");
        CompletableFuture<Optional<CellFile>> found = new CompletableFuture<>();
        instances.start("b", leader(hold -> found.complete(observer.read(file))));
        instances.awaitCandidates(2);
        first.close();
        instances.expect("a has saved", "database stops");
        assertEquals("7", found.get().orElseThrow().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards", "candidacy"})
    void allElectedWorkEndsBeforeAnyBeanStops(String kind) throws Exception {
        var context = instances.start(
                "a",
                beans -> beans.registerBean(Database.class, () -> new Database(instances.diary, new AtomicBoolean())),
                LONG_LEASE);
        LockService service = context.getBean(LockService.class);
        LeaderWork<Exception> work = hold -> {
            noting("a").lead(hold);
            service.write(instances.directory + "/position", "7", WriteOption.fencedBy(hold));
            instances.diary.add("a has saved");
        };
        var _ = kind.equals("shards")
                ? service.async().ownShards(instances.directory + "/queues", 1, (shard, hold) -> work.lead(hold))
                : service.async().startCandidacy(instances.leadership, work);
        instances.expect("database starts", "a works");
        context.close();
        instances.expect("a has saved", "database stops");
    }

    @Test
    void anElectedVerticleStopsBeforeAnyBeanIsDestroyed() throws Exception {
        DisposableBean database = () -> instances.diary.add("database closes");
        var context =
                instances.start("a", beans -> beans.registerBean(DisposableBean.class, () -> database), LONG_LEASE);
        Vertx vertx = Vertx.vertx();
        try {
            ElectedVerticle.deploy(
                    vertx, context.getBean(LockService.class), instances.leadership, _ -> new AbstractVerticle() {
                        @Override
                        public void start() {
                            instances.diary.add("a works");
                        }

                        @Override
                        public void stop() {
                            instances.diary.add("a has stopped");
                        }
                    });
            instances.expect("a works");
            context.close();
            instances.expect("a has stopped", "database closes");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void aBeanStaysACandidateAfterARefusalAndAMetricSaysSo() throws Exception {
        String acls = "/v1/acls" + instances.leadership;
        observer.write(instances.leadership, "");
        observer.request("PUT", acls, "{\"read\":null,\"write\":\"nobody\",\"change\":null}");
        var context = instances.start("a", leader(noting("a")), LONG_LEASE);
        MeterRegistry meters = new SimpleMeterRegistry();
        ClientMetrics.of(context.getBean(LockServiceClient.class)).bindTo(meters);
        FunctionCounter refusals =
                meters.get("lockservice.client.candidates.refusals").functionCounter();
        until("the cell has refused it", () -> refusals.count() > 0);
        assertEquals(1, meters.get("lockservice.client.candidates").gauge().value());
        observer.request("PUT", acls, "{\"read\":null,\"write\":null,\"change\":null}");
        instances.expect("a works");
        assertEquals(
                1, meters.get("lockservice.client.candidates.leading").gauge().value());
    }

    @Test
    void aBeanThatOnlyWaitsForTheInterruptGetsItAtOnce() throws Exception {
        var context = instances.start(
                "a",
                leader(hold -> {
                    instances.diary.add("a works");
                    new CountDownLatch(1).await();
                }),
                LONG_LEASE,
                "spring.lifecycle.timeout-per-shutdown-phase=1h");
        instances.expect("a works");
        context.close();
        assertEquals("", instances.holder(instances.leadership));
    }

    @Test
    void anIdleBeanIsInterruptedAfterHalfTheClientsTimeout() throws Exception {
        var context = instances.start(
                "a",
                leader(hold -> {
                    try {
                        while (hold.isHeld()) {
                            instances.diary.add("a works");
                            new CountDownLatch(1).await();
                        }
                    } finally {
                        instances.diary.add("a is " + hold.state());
                    }
                }),
                LONG_LEASE,
                "lockservice.client.operation-timeout=4s",
                "spring.lifecycle.timeout-per-shutdown-phase=1h");
        instances.expect("a works");
        context.close();
        instances.expect("a is STOPPING");
    }

    @Test
    void theContextWaitsForTheStopTimeoutOfABean() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        var context = instances.start(
                "a",
                leader(hold -> {
                            noting("a").lead(hold);
                            instances.diary.add("a stops");
                            over.await();
                            instances.diary.add("a has saved");
                        })
                        .andThen(beans -> beans.registerBean(
                                Database.class, () -> new Database(instances.diary, new AtomicBoolean()))),
                LONG_LEASE,
                "stop=1h",
                "spring.lifecycle.timeout-per-shutdown-phase=1ms");
        instances.expect("database starts", "a works");
        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
        instances.expect("a stops");
        assertEquals("a", instances.holder(instances.leadership));
        over.countDown();
        closed.get();
        instances.expect("a has saved", "database stops");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theEventsOfEachTermCarryItsToken(boolean isBean) throws Exception {
        Events events = new Events(new LinkedBlockingQueue<>());
        Consumer<AnnotationConfigApplicationContext> listener =
                context -> context.registerBean(Events.class, () -> events);
        var context = isBean
                ? instances.start("a", listener.andThen(leader(Hold::waitLost)), LONG_LEASE)
                : instances.start("a", listener, LONG_LEASE, Instances.ROLE);
        LeadershipEvent first = events.all().take();
        long token = observer.leader(instances.leadership).orElseThrow().token();
        assertEquals(new LeadershipEvent("dispatcher", true, token, first.sequencer()), first);
        cell.restart(1);
        observer.write(instances.directory + "/file", "text", WriteOption.fencedBy(first.sequencer()));

        context.getBean(LockServiceClient.class).sessions().forEach(cell::expire);
        assertEquals(
                new LeadershipEvent("dispatcher", false, token, first.sequencer()),
                events.all().take());
        LeadershipEvent second = events.all().take();
        assertTrue(second.leads() && second.token() > token);
        context.close();
        assertFalse(events.all().remove().leads());
    }

    @Test
    void aLeaderReturnsAfterAnErrorAndAfterAStop() throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        var context = instances.start(
                "a",
                leader(hold -> {
                    if (!hasFailed.getAndSet(true)) {
                        throw new IOException("a bad record");
                    }
                    noting("a").lead(hold);
                }),
                LONG_LEASE,
                "role=" + instances.leadership);
        instances.expect("a works");
        context.stop();
        assertEquals("", instances.holder(instances.leadership));
        context.start();
        instances.expect("a works");
        assertEquals("a", instances.holder(instances.leadership));
    }

    @Test
    void theWorkMayCloseTheContext() throws Exception {
        CompletableFuture<AnnotationConfigApplicationContext> started = new CompletableFuture<>();
        started.complete(instances.start(
                "a",
                leader(hold -> {
                    started.get().close();
                    instances.diary.add("interrupted: " + Thread.interrupted());
                }),
                LONG_LEASE,
                "spring.lifecycle.timeout-per-shutdown-phase=1h"));
        instances.expect("interrupted: false");
        until("the lock is free", () -> instances.holder(instances.leadership).isEmpty());
    }

    @Test
    void workThatOutlastsTheStopKeepsItsLock() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        var context = instances.start(
                "a",
                leader(hold -> {
                    instances.diary.add("a works");
                    Instances.workUntil(over);
                }),
                LONG_LEASE,
                "spring.lifecycle.timeout-per-shutdown-phase=50ms");
        instances.expect("a works");
        context.stop();
        assertEquals("a", instances.holder(instances.leadership));
        over.countDown();
        until("the lock is free", () -> instances.holder(instances.leadership).isEmpty());
    }

    @Test
    void aLeaderThatCannotRunFailsTheStart() {
        assertFails("implements LeaderWork", context -> context.register(NoWork.class));
        assertFails(
                "singleton",
                leader(Hold::waitLost)
                        .andThen(context ->
                                context.getBeanDefinition("dispatcher").setScope("prototype")));
        assertFails("its own application", leader(Hold::waitLost), Instances.ROLE);
        assertFails("the name of a node", leader(Hold::waitLost), "role=/leader");
        assertFails("must be a duration", leader(Hold::waitLost), "stop=soon");
        assertFails(
                "its own tag", leader(Hold::waitLost).andThen(context -> context.register(Tagged.class)), "tag=leader");
    }

    @Test
    void aTagWithoutARegistrationCausesAWarning() {
        try (Warnings warnings = new Warnings(LeaderBeans.class)) {
            instances.start("a", leader(Hold::waitLost), "tag=leader");
            instances.awaitCandidates(1);
            assertTrue(warnings.text().contains("the tag of the bean dispatcher has no effect"), warnings.text());
        }
    }

    private void assertFails(String words, Consumer<AnnotationConfigApplicationContext> beans, String... properties) {
        String failure = assertThrows(RuntimeException.class, () -> instances.start("a", beans, properties))
                .toString();
        assertTrue(failure.contains(words), failure);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theLeadersOfTheManualWork(CapturedOutput output) throws Exception {
        for (String name : List.of("a", "b")) {
            var context = instances.start(
                    name, beans -> beans.register(Schedules.class, Importer.class, Cleaner.class), LONG_LEASE);
            until(
                    "it imports",
                    () -> instances
                            .holder(instances.directory + "/locks/importer")
                            .equals(name));
            until(
                    "it cleans",
                    () -> observer.leader(instances.directory + "/locks/cleaner")
                            .filter(leader -> output.getOut().contains("cleans with token " + leader.token()))
                            .isPresent());
            context.close();
        }
        assertTrue(observer.read("/ls/local/orders/position").isPresent());
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Instances.Starter.class)
    static class Cached {
        static volatile String urls = "";

        @Bean
        LockService own(Environment environment) {
            return LockService.builder()
                    .urls(urls)
                    .name(environment.getRequiredProperty("lockservice.instance-id"))
                    .connect();
        }

        @Bean
        @Leads("importer")
        LeaderWork<RuntimeException> importer() {
            return Hold::waitLost;
        }
    }

    @ContextConfiguration(classes = Cached.class)
    @TestPropertySource(
            properties = {Instances.ROLE, "lockservice.directory=/ls/local/application", "lockservice.instance-id=First"
            })
    static class First {}

    @TestPropertySource(properties = "lockservice.instance-id=Second")
    static class Second extends First {}

    @Test
    void theCachedContextOfTheRunningTestLeads() throws Exception {
        Cached.urls = String.join(",", cell.urls());
        List<TestContext> used = new ArrayList<>();
        try {
            for (First test : List.of(new First(), new Second(), new First())) {
                TestContextManager spring = new TestContextManager(test.getClass());
                used.add(spring.getTestContext());
                spring.beforeTestClass();
                spring.prepareTestInstance(test);
                String name = test.getClass().getSimpleName();
                for (String role : List.of("importer", "dispatcher")) {
                    until(
                            name + " leads as " + role,
                            () -> instances
                                    .holder("/ls/local/application/locks/" + role)
                                    .equals(name));
                }
                spring.afterTestClass();
            }
        } finally {
            used.forEach(each -> each.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE));
        }
    }
}
