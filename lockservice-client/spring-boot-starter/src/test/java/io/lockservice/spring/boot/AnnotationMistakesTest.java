package io.lockservice.spring.boot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockservice.Locked;
import io.lockservice.Once;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.DependsOn;
import org.springframework.core.PriorityOrdered;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** An annotation that cannot work fails the startup. No cell is needed. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
class AnnotationMistakesTest {
    static class Misspelled {
        @Locked(value = "a", key = "'order:' + #oder")
        void run(String order) {}
    }

    static class NoHash {
        @Locked(value = "a", key = "order.length")
        void run(String order) {}
    }

    static class Unparsable {
        @Locked(value = "a", key = "#order +")
        void run(String order) {}
    }

    static class BadWait {
        @Locked(value = "a", waitAtMost = "soon")
        void run() {}
    }

    static class Reactive {
        @Locked("a")
        Mono<String> run() {
            return Mono.empty();
        }
    }

    static class Unfinished {
        @Locked("a")
        CompletableFuture<String> run() {
            return new CompletableFuture<>();
        }
    }

    static class Final {
        @Locked("a")
        final void run() {}
    }

    static class Private {
        @Once
        @Scheduled(cron = "@daily")
        private void run() {}
    }

    static class Unscheduled {
        @Once
        void run() {}
    }

    static class OneTime {
        @Once
        @Scheduled(initialDelay = 5)
        void run() {}
    }

    static class TooFrequent {
        @Once
        @Scheduled(fixedRate = 5)
        void run() {}
    }

    static class NoAttempts {
        @Once(maxAttempts = 0)
        @Scheduled(cron = "@daily")
        void run() {}
    }

    static class AsyncJob {
        @Once
        @Async
        @Scheduled(cron = "@daily")
        void run() {}
    }

    static class ReactiveJob {
        @Once
        @Scheduled(cron = "@daily")
        Mono<String> run() {
            return Mono.empty();
        }
    }

    static class OneName {
        @Once("report")
        @Scheduled(cron = "@daily")
        void first() {}

        @Once("/ls/local/orders/jobs/report")
        @Scheduled(cron = "@hourly")
        void second() {}
    }

    static class Valid {
        @Locked("/ls/local/a")
        void run() {}
    }

    @DependsOn("annotationMistakesTest.Valid")
    static final class EarlyProcessor implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(Misspelled.class, "uses #oder, but the parameters are [order, p0]"),
                Arguments.of(NoHash.class, "as in \"#order.length\""),
                Arguments.of(Unparsable.class, "is not a valid expression"),
                Arguments.of(BadWait.class, "must be a duration"),
                Arguments.of(Reactive.class, "can complete after the lock is released"),
                Arguments.of(Unfinished.class, "can complete after the lock is released"),
                Arguments.of(Final.class, "must not be private, final or static"),
                Arguments.of(Private.class, "must not be private, final or static"),
                Arguments.of(Unscheduled.class, "needs @Scheduled"),
                Arguments.of(OneTime.class, "needs a cron expression, a fixed rate or a fixed delay"),
                Arguments.of(TooFrequent.class, "at least one second"),
                Arguments.of(NoAttempts.class, "maxAttempts"),
                Arguments.of(AsyncJob.class, "must not be @Async"),
                Arguments.of(ReactiveJob.class, "must return void"),
                Arguments.of(OneName.class, "are both the job /ls/local/orders/jobs/report"));
    }

    private static void start(Class<?>... beans) {
        try (var context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of("spring.application.name=orders").applyTo(context);
            context.register(beans);
            context.register(Instances.Starter.class);
            context.refresh();
        }
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void theMessageNamesTheMethodAndTheMistake(Class<?> bean, String problem) {
        assertThatThrownBy(() -> start(bean))
                .hasMessageContaining("the method AnnotationMistakesTest." + bean.getSimpleName())
                .hasMessageContaining(problem);
    }

    @Test
    void aBeanThatMissesItsProxyFailsTheStartup() {
        start(Valid.class);
        assertThatThrownBy(() -> start(Valid.class, EarlyProcessor.class))
                .hasMessageContaining("would run without its lock");
    }
}
