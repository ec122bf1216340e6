package io.lockservice.spring.boot.methods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Tick;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** The ticks that follow from {@link Scheduled} annotations. */
class JobScheduleTest {
    private static final String BERLIN = "Europe/Berlin";
    private static final String WEEKDAYS = "0 0 6 * * MON-FRI";
    private static final Instant FRIDAY = Instant.parse("2027-01-08T05:00:00Z");

    private static Scheduled scheduled(Map<String, Object> attributes) {
        return AnnotationUtils.synthesizeAnnotation(attributes, Scheduled.class, null);
    }

    private static JobSchedule cron(String... expressions) {
        return JobSchedule.of(
                Stream.of(expressions)
                        .map(each -> scheduled(Map.of("cron", each, "zone", BERLIN)))
                        .toList(),
                text -> text);
    }

    private static Instant fireTime(JobSchedule schedule, Instant now, @Nullable Instant planned) {
        return Instant.ofEpochSecond(
                schedule.tick(now, planned).orElseThrow().number().orElseThrow());
    }

    /** Follows Spring's own trigger through both changes of daylight saving time, and the end of a month. */
    @ParameterizedTest
    @ValueSource(
            strings = {"0 30 2 * * *", "0 */20 * * * *", "@hourly", "@daily", WEEKDAYS, "0 0 0 L * *", "0,5 0 2 * * SUN"
            })
    void aTickIsTheTimeThatSpringHasPlanned(String expression) {
        JobSchedule schedule = cron(expression);
        CronTrigger trigger = new CronTrigger(expression, ZoneId.of(BERLIN));
        for (String start : List.of("2027-03-27T20:00:00Z", "2027-10-30T20:00:00Z")) {
            Instant planned = Instant.parse(start);
            for (int i = 0; i < 24; i++) {
                planned = Objects.requireNonNull(
                        trigger.nextExecution(new SimpleTriggerContext(planned, planned, planned)));
                for (long lateMs : new long[] {-90_000, -1, 0, 4_999}) {
                    assertEquals(planned, fireTime(schedule, planned.plusMillis(lateMs), planned));
                }
                assertEquals(planned, fireTime(schedule, planned, null));
                assertEquals(planned, fireTime(schedule, planned.plusMillis(4_999), null));
            }
        }
    }

    @Test
    void aFiringThatIsLaterThanTheNextOneRunsTheLatestTick() {
        assertEquals(FRIDAY.plusSeconds(20), fireTime(cron("*/10 * * * * *"), FRIDAY.plusSeconds(29), FRIDAY));
    }

    @Test
    void theTickOfFridayLastsUntilMonday() {
        Tick tick = cron(WEEKDAYS).tick(FRIDAY.plus(Duration.ofHours(50)), null).orElseThrow();
        assertEquals(FRIDAY.getEpochSecond(), tick.number().orElseThrow());
        assertEquals(Optional.of(Duration.ofHours(22)), tick.waitLimit());
        assertEquals(Optional.of(Duration.ofHours(72 + 12)), tick.overdueLimit());
    }

    @Test
    void severalExpressionsFormOneSchedule() {
        Tick tick = cron(WEEKDAYS, "-", "0 0 9 * * SAT").tick(FRIDAY, FRIDAY).orElseThrow();
        assertEquals(Optional.of(Duration.ofHours(27)), tick.period());
        assertEquals(Optional.empty(), cron("-").tick(FRIDAY, null));
        assertEquals(Optional.empty(), cron("0 0 0 30 2 *").tick(FRIDAY, null));
    }

    @Test
    void aRateOrADelayIsThePeriod() {
        List<Map<String, Object>> forms = List.of(
                Map.of("fixedRate", 120_000L),
                Map.of("fixedDelay", 2L, "timeUnit", TimeUnit.MINUTES),
                Map.of("fixedRateString", "PT2M"),
                Map.of("fixedRateString", "120", "timeUnit", TimeUnit.SECONDS),
                Map.of("fixedDelayString", "2m"));
        for (Map<String, Object> each : forms) {
            Tick tick = JobSchedule.of(List.of(scheduled(each)), text -> text)
                    .tick(FRIDAY, null)
                    .orElseThrow();
            assertEquals(Optional.of(Duration.ofMinutes(2)), tick.period());
            assertTrue(tick.number().isEmpty());
        }
    }
}
