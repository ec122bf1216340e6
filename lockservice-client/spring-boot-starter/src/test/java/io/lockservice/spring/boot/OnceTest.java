package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.example.reports.Reports;
import io.lockservice.Hold;
import io.lockservice.JobRun;
import io.lockservice.LockService;
import io.lockservice.Once;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskExecutionOutcome;
import org.springframework.transaction.annotation.Transactional;

/** Methods with {@link Once}. */
@Tag("long")
@Timeout(120)
@LockServiceTest(replicas = 1)
@SuppressWarnings("NullAway.Init")
class OnceTest {
    /** The scheduler fires once, at the startup, and a period lasts for decades. */
    private static final String AT_STARTUP = "rate=20000d";

    private static final String EVERY_SECOND = "cron=* * * * * *";

    private final Database database = new Database();
    private final CountDownLatch finish = new CountDownLatch(1);
    private LockServiceCell cell;
    private Instances instances;

    interface Work {
        void run(JobRun run) throws Exception;
    }

    static class Job {
        private final Work work;

        Job(Work work) {
            this.work = work;
        }

        @Once
        @Scheduled(cron = "${cron:}", fixedRateString = "${rate:}")
        @Transactional
        public void run() throws Exception {
            work.run(JobRun.current());
        }
    }

    /** An ordinary task, which shares the scheduler's only thread with the job. */
    record Heartbeat(AtomicInteger beats) {
        @Scheduled(fixedDelay = 10)
        void beat() {
            beats.incrementAndGet();
        }
    }

    @EnableScheduling
    static final class Schedules {}

    @BeforeEach
    void connect(LockServiceCell shared) {
        cell = shared;
        instances = new Instances(cell);
    }

    @AfterEach
    void close() {
        finish.countDown();
        instances.close();
    }

    private Consumer<AnnotationConfigApplicationContext> unscheduled(Work work) {
        return beans -> {
            database.addTo(beans);
            beans.register(Database.Transactions.class);
            beans.registerBean(Job.class, () -> new Job(work));
        };
    }

    private Consumer<AnnotationConfigApplicationContext> job(Work work) {
        return unscheduled(work).andThen(beans -> beans.register(Schedules.class));
    }

    private Work waiting(String name) {
        return run -> {
            instances.diary.add(name + " begins attempt " + run.attempt());
            finish.await();
            instances.diary.add(name + " ends");
        };
    }

    private String name() {
        return instances.directory + "/jobs/OnceTest.Job.run";
    }

    private void awaitStandby(AnnotationConfigApplicationContext context) {
        until(
                "a standby waits",
                () -> context.getBean(LockService.class).candidates(name()).size() == 2);
    }

    private static void awaitOutcome(AnnotationConfigApplicationContext context, TaskExecutionOutcome.Status status) {
        until(
                "Spring shows " + status,
                () -> context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                        .anyMatch(each -> each.toString().endsWith("Job.run")
                                && each.getTask().getLastExecutionOutcome().status() == status));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachFireTimeRunsOnOneInstance(boolean hasThreadPerTask) {
        List<Long> ticks = new CopyOnWriteArrayList<>();
        List<Long> early = new CopyOnWriteArrayList<>();
        for (String name : List.of("a", "b")) {
            Consumer<AnnotationConfigApplicationContext> beans = job(run -> {
                (run.tick() * 1_000 > System.currentTimeMillis() + 500 ? early : ticks).add(run.tick());
            });
            instances.start(
                    name,
                    hasThreadPerTask
                            ? beans.andThen(context -> context.registerBean(SimpleAsyncTaskScheduler.class))
                            : beans,
                    EVERY_SECOND);
        }
        until("three ticks have run", () -> ticks.size() >= 3);
        assertThat(List.copyOf(ticks)).doesNotHaveDuplicates().isSorted();
        assertEquals(List.of(), early);
    }

    @Test
    void aStandbyDoesNotOccupyTheScheduler() throws Exception {
        instances.start("a", job(waiting("a")), AT_STARTUP);
        instances.expect("a begins attempt 1");
        AtomicInteger beats = new AtomicInteger();
        var standby = instances.start(
                "b",
                job(waiting("b")).andThen(beans -> beans.registerBean(Heartbeat.class, () -> new Heartbeat(beats))),
                AT_STARTUP);
        awaitStandby(standby);
        int before = beats.get();
        until("the other task runs", () -> beats.get() > before + 1);
        finish.countDown();
        awaitOutcome(standby, TaskExecutionOutcome.Status.SUCCESS);
        assertEquals(List.of("a ends"), List.copyOf(instances.diary));
    }

    @Test
    void eachAttemptHasItsOwnTransaction() {
        var context = instances.start(
                "a",
                job(run -> {
                    database.insert(run.attempt());
                    assertEquals(run.hold(), Hold.current());
                    if (run.attempt() < 3) {
                        throw new IllegalStateException("the job has a bug");
                    }
                }),
                AT_STARTUP);
        awaitOutcome(context, TaskExecutionOutcome.Status.SUCCESS);
        assertEquals(List.of(3L), database.numbers());
    }

    @Test
    void aLostLockRollsTheAttemptBack() {
        var context = instances.start(
                "a",
                job(run -> {
                    database.insert(run.attempt());
                    if (run.attempt() == 1) {
                        cell.expire("a");
                        Instances.workUntil(finish);
                        Thread.interrupted();
                    }
                }),
                AT_STARTUP);
        until(
                "the session has expired",
                () -> context.getBean(LockService.class).read(name()).isPresent()
                        && instances.holder(name()).isEmpty());
        finish.countDown();
        awaitOutcome(context, TaskExecutionOutcome.Status.SUCCESS);
        assertEquals(List.of(2L), database.numbers());
    }

    @Test
    void aTickThatAlwaysFailsIsLoggedAsAnError() {
        try (Warnings errors = new Warnings(Once.class, Level.SEVERE)) {
            var context = instances.start(
                    "a",
                    job(run -> {
                        instances.diary.add("attempt " + run.attempt());
                        throw new Exception("the job has a bug");
                    }),
                    AT_STARTUP);
            awaitOutcome(context, TaskExecutionOutcome.Status.ERROR);
            until("the failure is logged", () -> errors.text().contains("a tick of the job " + name() + " has failed"));
        }
        assertEquals(List.of("attempt 1", "attempt 2", "attempt 3"), List.copyOf(instances.diary));
    }

    @Test
    void aShutdownEndsAStandbyAndWaitsForARun() throws Exception {
        String patience = "spring.lifecycle.timeout-per-shutdown-phase=10m";
        var running = instances.start("a", job(waiting("a")), AT_STARTUP, patience);
        instances.expect("a begins attempt 1");
        var standby = instances.start("b", job(waiting("b")), AT_STARTUP, patience);
        awaitStandby(standby);
        standby.close();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(running::close);
        until("the shutdown has begun", running::isClosed);
        assertEquals("a", instances.holder(name()));
        finish.countDown();
        result(closed);
        awaitOutcome(instances.start("c", job(waiting("c")), AT_STARTUP), TaskExecutionOutcome.Status.SUCCESS);
        assertEquals(List.of("a ends"), List.copyOf(instances.diary));
    }

    @Test
    void aRunThatOutlastsTheShutdownIsTakenOver() throws Exception {
        var running = instances.start(
                "a", job(waiting("a")), AT_STARTUP, "spring.lifecycle.timeout-per-shutdown-phase=500ms");
        instances.expect("a begins attempt 1");
        awaitStandby(instances.start("b", job(waiting("b")), AT_STARTUP));
        running.close();
        instances.expect("b begins attempt 2");
    }

    @Test
    void aDirectCallRunsTheLatestTickUnlessItIsCompleted() throws Exception {
        Job job = instances
                .start("a", unscheduled(run -> database.insert(run.tick())), "cron=0 0 0 29 2 *")
                .getBean(Job.class);
        job.run();
        job.run();
        assertEquals(1, database.numbers().size());
        ZonedDateTime tick =
                Instant.ofEpochSecond(database.numbers().getFirst()).atZone(ZoneId.systemDefault());
        assertThat(tick.toLocalDateTime().toString()).endsWith("-02-29T00:00");
        assertThat(tick.toInstant()).isBetween(Instant.now().minus(Duration.ofDays(1_462)), Instant.now());
        assertThrows(IllegalStateException.class, JobRun::current);
    }

    @Test
    void aDisabledScheduleHasNoTick() {
        Job job = instances.start("a", job(waiting("a")), "cron=-").getBean(Job.class);
        assertThatThrownBy(job::run).hasMessageContaining("its schedule is disabled");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theJobOfTheManualWorks(CapturedOutput output) {
        instances.start("a", beans -> beans.register(Schedules.class, Reports.class), "report." + EVERY_SECOND);
        until("it reports", () -> output.getOut().contains("the report of 20"));
    }
}
