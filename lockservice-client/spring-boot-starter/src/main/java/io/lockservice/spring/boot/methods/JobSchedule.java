package io.lockservice.spring.boot.methods;

import io.lockservice.Tick;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** Derives the ticks of a job from its {@link Scheduled} annotations. */
sealed interface JobSchedule {
    /**
     * Returns the tick of a call, or an empty result if the schedule is disabled.
     *
     * @param planned the time for which the scheduler has planned the call, or null if that is unknown
     */
    Optional<Tick> tick(Instant now, @Nullable Instant planned);

    /**
     * Reads the annotations as Spring does.
     *
     * @param resolve resolves placeholders and expressions
     * @throws IllegalArgumentException if the annotations are invalid, or do not define ticks
     */
    static JobSchedule of(Collection<Scheduled> annotations, UnaryOperator<String> resolve) {
        if (annotations.isEmpty()) {
            throw new IllegalArgumentException("it needs @Scheduled");
        }
        List<Cron> crons = new ArrayList<>();
        for (Scheduled each : annotations) {
            String cron = resolve.apply(each.cron());
            if (cron.isBlank()) {
                if (annotations.size() > 1) {
                    throw new IllegalArgumentException("several @Scheduled annotations must all have cron expressions");
                }
                return new Periodic(period(each, resolve));
            }
            if (!cron.equals(Scheduled.CRON_DISABLED)) {
                String zone = resolve.apply(each.zone());
                crons.add(new Cron(
                        CronExpression.parse(cron),
                        zone.isBlank()
                                ? ZoneId.systemDefault()
                                : StringUtils.parseTimeZoneString(zone).toZoneId()));
            }
        }
        return new Calendar(crons);
    }

    private static Duration period(Scheduled scheduled, UnaryOperator<String> resolve) {
        long number = Math.max(scheduled.fixedRate(), scheduled.fixedDelay());
        String text = number >= 0
                ? Long.toString(number)
                : resolve.apply(scheduled.fixedRateString()) + resolve.apply(scheduled.fixedDelayString());
        if (text.isBlank()) {
            throw new IllegalArgumentException("@Scheduled needs a cron expression, a fixed rate or a fixed delay");
        }
        Duration period = DurationFormatterUtils.detectAndParse(
                text, DurationFormat.Unit.fromChronoUnit(scheduled.timeUnit().toChronoUnit()));
        if (period.toSeconds() < 1) {
            throw new IllegalArgumentException(
                    "the period must be at least one second, not " + period.toMillis() + " ms");
        }
        return period;
    }

    /** A fixed rate or a fixed delay. The cell derives the tick from the time of the call. */
    record Periodic(Duration period) implements JobSchedule {
        @Override
        public Optional<Tick> tick(Instant now, @Nullable Instant planned) {
            return Optional.of(Tick.every(period));
        }
    }

    /** A cron expression with its time zone. */
    record Cron(CronExpression expression, ZoneId zone) {
        @Nullable
        Instant next(Instant after) {
            var next = expression.next(after.atZone(zone));
            return next == null ? null : next.toInstant();
        }
    }

    /** The fire times of any number of cron expressions. A tick is a fire time in Unix seconds. */
    record Calendar(List<Cron> crons) implements JobSchedule {
        @Override
        public Optional<Tick> tick(Instant now, @Nullable Instant planned) {
            return latest(now, planned).map(fire -> {
                Instant next = next(fire).orElseThrow();
                return Tick.of(fire.getEpochSecond(), Duration.between(fire, next))
                        .waitAtMost(Duration.between(now, next))
                        .overdueAfter(overdueAfter(fire));
            });
        }

        /** Returns the latest fire time that has come. The planned time counts as having come, even if the scheduler fires early. */
        Optional<Instant> latest(Instant now, @Nullable Instant planned) {
            if (planned != null && !firesBetween(planned, now)) {
                return Optional.of(planned);
            }
            if (!firesBetween(Instant.EPOCH, now)) {
                return Optional.empty();
            }
            // A cron expression only yields later times, so search for the last second that precedes a fire time of the
            // past.
            long low = 0;
            long high = now.getEpochSecond();
            while (high - low > 1) {
                long middle = (low + high) / 2;
                if (firesBetween(Instant.ofEpochSecond(middle), now)) {
                    low = middle;
                } else {
                    high = middle;
                }
            }
            return next(Instant.ofEpochSecond(low));
        }

        /** Returns the time from {@code fire} until half of the next tick's period has passed. Periods differ in an irregular schedule. */
        Duration overdueAfter(Instant fire) {
            Instant next = next(fire).orElseThrow();
            return Duration.between(fire, next)
                    .plus(Duration.between(next, next(next).orElseThrow()).dividedBy(2));
        }

        private boolean firesBetween(Instant after, Instant until) {
            return next(after).filter(next -> !next.isAfter(until)).isPresent();
        }

        private Optional<Instant> next(Instant after) {
            return crons.stream()
                    .map(each -> each.next(after))
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder());
        }
    }
}
