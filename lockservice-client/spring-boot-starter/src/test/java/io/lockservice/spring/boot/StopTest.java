package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.until;
import static io.lockservice.spring.boot.Instances.ROLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.spring.LockServiceLockRegistry;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import io.lockservice.client.threadlock.ThreadLock;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolExecutorFactoryBean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** At a stop the tasks end, then the listeners run, then the leader hands over, and then the client closes. */
@LockServiceTest(replicas = 1)
@Tag("long")
class StopTest {
    /** A stop that waits for nothing is over by then. */
    private static final long MOMENT_MS = 250;

    private final Instances instances;
    private final CountDownLatch over = new CountDownLatch(1);

    StopTest(LockServiceCell cell) {
        instances = new Instances(cell);
    }

    @AfterEach
    void close() {
        over.countDown();
        instances.close();
    }

    @SuppressWarnings("ImmutableEnumChecker")
    enum Kind {
        POOL(ThreadPoolTaskExecutor::new),
        POOL_THAT_WAITS(() -> waiting(new ThreadPoolTaskExecutor())),
        SCHEDULER_THAT_WAITS(() -> waiting(new ThreadPoolTaskScheduler())),
        THREAD_FOR_EACH_TASK(SimpleAsyncTaskExecutor::new),
        SCHEDULER_WITH_A_THREAD_FOR_EACH_TASK(SimpleAsyncTaskScheduler::new),
        ADAPTER(() -> new TaskExecutorAdapter(task -> new Thread(task).start())),
        WRAPPER(() -> new ConcurrentTaskExecutor(task -> new Thread(task).start())),
        WRAPPED_POOL(() -> new ConcurrentTaskExecutor(Executors.newCachedThreadPool())),
        POOL_OF_THE_JDK(Executors::newCachedThreadPool),
        POOL_THAT_SHOWS_NOTHING(Executors::newSingleThreadExecutor),
        FORK_JOIN(ForkJoinPool::new);

        private final Supplier<Executor> make;

        Kind(Supplier<Executor> make) {
            this.make = make;
        }

        private static <T extends ExecutorConfigurationSupport> T waiting(T pool) {
            pool.setWaitForTasksToCompleteOnShutdown(true);
            pool.setAwaitTerminationSeconds(60);
            return pool;
        }

        void addTo(AnnotationConfigApplicationContext context) {
            context.registerBean("workers", Executor.class, make, bean -> bean.setDestroyMethodName("(inferred)"));
        }
    }

    private void work() {
        instances.diary.add("work begins");
        Instances.workUntil(over);
        instances.diary.add("work ends");
    }

    /** Begins the stop, checks that it waits and that the instance keeps these locks, and lets the work end. */
    private void stopDuringWork(AnnotationConfigApplicationContext context, long workMs, String... locks)
            throws Exception {
        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
        assertThrows(TimeoutException.class, () -> closed.get(workMs, TimeUnit.MILLISECONDS));
        for (String lock : locks) {
            assertEquals("a", instances.holder(lock), lock);
        }
        over.countDown();
        closed.get(20, TimeUnit.SECONDS);
    }

    private AnnotationConfigApplicationContext leader(
            Consumer<AnnotationConfigApplicationContext> own, String... properties) throws InterruptedException {
        var a = instances.start("a", own, properties);
        instances.expect("a leads");
        instances.start("b", ROLE);
        return a;
    }

    @ParameterizedTest
    @EnumSource
    void theLeaderHandsOverAfterItsTasks(Kind kind) throws Exception {
        var a = leader(kind::addTo, ROLE);
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        stopDuringWork(a, MOMENT_MS, instances.leadership);
        instances.expect("work ends", "a is revoked", "b leads");
    }

    @ParameterizedTest
    @EnumSource(names = {"POOL_THAT_WAITS", "SCHEDULER_WITH_A_THREAD_FOR_EACH_TASK", "POOL_THAT_SHOWS_NOTHING"})
    void tasksKeepTheirLocksAndGiveThemBack(Kind kind) throws Exception {
        var a = instances.start("a", kind::addTo);
        ThreadLock account = a.getBean(LockServiceLockRegistry.class).obtain("account");
        LockProvider provider = a.getBean(LockProvider.class);
        String report = instances.directory + "/shedlock/report";
        a.getBean("workers", Executor.class).execute(() -> {
            SimpleLock lock = provider.lock(
                            new LockConfiguration(ClockProvider.now(), "report", Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow();
            account.lock();
            try {
                work();
            } finally {
                account.unlock();
                lock.unlock();
            }
        });
        instances.expect("work begins");
        stopDuringWork(a, MOMENT_MS, account.name(), report);
        assertEquals("", instances.holder(report) + instances.holder(account.name()));
    }

    @EnableAsync
    static final class OnHiddenThreads implements AsyncConfigurer {
        @Override
        public Executor getAsyncExecutor() {
            return task -> new Thread(task).start();
        }
    }

    static class Background {
        @Async
        public void run(Runnable work) {
            work.run();
        }
    }

    @Test
    void anAsyncMethodEndsFirstIfItsExecutorIsNoBean() throws Exception {
        var a = leader(own -> own.register(OnHiddenThreads.class, Background.class), ROLE);
        a.getBean(Background.class).run(this::work);
        instances.expect("work begins");
        stopDuringWork(a, MOMENT_MS, instances.leadership);
        instances.expect("work ends", "a is revoked", "b leads");
    }

    @Test
    void aTaskEndsFirstIfAFactoryMadeItsPool() throws Exception {
        var a = leader(own -> own.registerBean("workers", ThreadPoolExecutorFactoryBean.class), ROLE);
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        stopDuringWork(a, MOMENT_MS, instances.leadership);
        instances.expect("work ends", "a is revoked", "b leads");
    }

    @EnableScheduling
    @ImportAutoConfiguration(TaskSchedulingAutoConfiguration.class)
    static final class Scheduling {}

    @Test
    void aScheduledTaskOnAVirtualThreadEndsFirst() throws Exception {
        stopDuringScheduledWork(registrar -> {}, "spring.threads.virtual.enabled=true");
    }

    @Test
    void aScheduledTaskEndsFirstIfItsSchedulerIsNoBean() throws Exception {
        ExecutorService hidden = Executors.newSingleThreadScheduledExecutor();
        try {
            stopDuringScheduledWork(
                    registrar -> registrar.setScheduler(hidden), "spring.threads.virtual.enabled=false");
        } finally {
            hidden.shutdown();
        }
    }

    private void stopDuringScheduledWork(SchedulingConfigurer scheduler, String property) throws Exception {
        CountDownLatch leads = new CountDownLatch(1);
        var a = leader(
                own -> {
                    own.register(Scheduling.class);
                    own.registerBean(SchedulingConfigurer.class, () -> registrar -> {
                        scheduler.configureTasks(registrar);
                        registrar.addFixedRateTask(
                                () -> {
                                    Instances.workUntil(leads);
                                    work();
                                },
                                Duration.ofHours(1));
                    });
                },
                ROLE,
                property);
        leads.countDown();
        instances.expect("work begins");
        stopDuringWork(a, MOMENT_MS, instances.leadership);
        instances.expect("work ends", "a is revoked", "b leads");
    }

    @Test
    void theLeaderHandsOverAfterItsListeners() throws Exception {
        var a = leader(own -> Instances.on(own, OnRevokedEvent.class, event -> work()), ROLE);
        stopDuringWork(a, MOMENT_MS, instances.leadership);
        instances.expect("a is revoked", "work begins", "work ends", "b leads");
    }

    @Test
    @Tag("slow")
    void theLeaseIsRenewedWhileTasksEnd() throws Exception {
        var a = leader(Kind.POOL_THAT_WAITS::addTo, ROLE, "lockservice.session.lease=3s");
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        stopDuringWork(a, 5_000, instances.leadership);
        instances.expect("work ends", "a is revoked", "b leads");
    }

    @Test
    @Tag("slow")
    void theLeaseIsRenewedWhileListenersRun() throws Exception {
        var a = leader(
                own -> Instances.on(own, OnRevokedEvent.class, event -> work()), ROLE, "lockservice.session.lease=3s");
        stopDuringWork(a, 5_000, instances.leadership);
        instances.expect("a is revoked", "work begins", "work ends", "b leads");
    }

    @Test
    void aTaskThatOnlyAListenerEndsDelaysTheStopByTheTimeout() throws Exception {
        var a = leader(
                own -> {
                    Kind.THREAD_FOR_EACH_TASK.addTo(own);
                    Instances.on(own, OnRevokedEvent.class, event -> over.countDown());
                },
                ROLE,
                "spring.lifecycle.timeout-per-shutdown-phase=300ms");
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        a.close();
        instances.expect("a is revoked", "work ends", "b leads");
    }

    @Test
    void aTaskThatDoesNotEndLeavesTheLocksToTheirLeases() throws Exception {
        var a = leader(
                Kind.THREAD_FOR_EACH_TASK::addTo,
                ROLE,
                "spring.lifecycle.timeout-per-shutdown-phase=300ms",
                "lockservice.session.lease=10m");
        String name = instances.directory + "/account";
        DistributedLock.of(a.getBean(Session.class))
                .acquireAsync(name, LockOptions.exclusive())
                .await();
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        a.close();
        assertEquals("a", instances.holder(instances.leadership));
        assertEquals("a", instances.holder(name));
    }

    @Test
    void aTaskMayStopTheApplication() throws Exception {
        var a = leader(Kind.THREAD_FOR_EACH_TASK::addTo, ROLE, "spring.lifecycle.timeout-per-shutdown-phase=1h");
        a.getBean("workers", Executor.class).execute(a::close);
        instances.expect("a is revoked", "b leads");
    }

    @Test
    void aFollowerLeavesTheQueueWhenItsStopBegins() throws Exception {
        var first = instances.start("first", ROLE);
        instances.expect("first leads");
        var a = instances.start("a", Kind.POOL::addTo, ROLE);
        LockServiceClient client = a.getBean(LockServiceClient.class);
        until("the client has a session", () -> !client.sessions().isEmpty());
        instances.start("b", ROLE);
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        new Thread(a::close).start();
        until("the session is closed", () -> client.sessions().isEmpty());
        first.close();
        instances.expect("first is revoked", "b leads");
    }

    @Test
    void theDecoratorOfTheApplicationStays() throws InterruptedException {
        SimpleAsyncTaskExecutor workers = new SimpleAsyncTaskExecutor();
        workers.setTaskDecorator(task -> () -> instances.diary.add("decorated"));
        instances.start("a", own -> own.registerBean(Executor.class, () -> workers));
        workers.execute(() -> {});
        instances.expect("decorated");
    }

    /** The pool may order them by their class. */
    @Test
    void aPoolBehindAnAdapterGetsTheTasksAsTheyAre() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        Executor workers = new TaskExecutorAdapter(pool);
        instances.start("a", own -> own.registerBean(Executor.class, () -> workers));
        Runnable queued = () -> {};
        workers.execute(this::work);
        workers.execute(queued);
        assertEquals(List.of(queued), pool.shutdownNow());
    }

    @Test
    void anApplicationThatHoldsNothingDoesNotWaitForItsTasks() throws Exception {
        var a = instances.start(
                "a",
                Kind.THREAD_FOR_EACH_TASK::addTo,
                "lockservice.shedlock.enabled=false",
                "spring.lifecycle.timeout-per-shutdown-phase=1h");
        a.getBean("workers", Executor.class).execute(this::work);
        instances.expect("work begins");
        CompletableFuture.runAsync(a::close, task -> new Thread(task).start()).get(20, TimeUnit.SECONDS);
    }

    /** Gives the client a Vert.x, which it needs until it is closed. */
    static final class OwnVertx {
        @Bean(destroyMethod = "")
        Vertx vertx() {
            return Vertx.vertx();
        }

        @Bean
        AutoCloseable vertxEnd(Vertx vertx) {
            return () -> vertx.close().await();
        }

        @Bean
        ClientOptionsCustomizer onVertx(Vertx vertx, AutoCloseable vertxEnd) {
            return options -> options.vertx(vertx);
        }
    }

    @Test
    void theClientOutlastsAllBeansExceptThoseThatItNeeds() {
        var a = instances.start("a", own -> {
            own.registerBean("oldest", AutoCloseable.class, () -> () -> {
                own.getBean(LockServiceClient.class).checkOpen();
                instances.diary.add("the client is open");
            });
            own.register(OwnVertx.class);
        });
        ThreadLock account = a.getBean(LockServiceLockRegistry.class).obtain("account");
        assertTrue(account.tryLock());
        a.close();
        assertEquals(List.of("the client is open"), List.copyOf(instances.diary));
        assertEquals("", instances.holder(account.name()));
    }
}
