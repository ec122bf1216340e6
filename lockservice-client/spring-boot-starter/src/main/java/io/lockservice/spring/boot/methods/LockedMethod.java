package io.lockservice.spring.boot.methods;

import io.lockservice.Hold;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Locked;
import io.lockservice.client.protocol.Checked;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/** A method with {@link Locked}. This class is immutable. */
final class LockedMethod implements GuardedMethod {
    private final String name;
    private final @Nullable LockKey key;
    private final @Nullable Duration waitAtMost;
    private final LockOption[] options;

    /** Throws an {@link IllegalStateException} if the annotation cannot work on this method. */
    LockedMethod(
            Locked locked, BeanMethod target, Attributes attributes, Supplier<String> directory, BeanFactory beans) {
        // The advice of @Async comes first, so an asynchronous method acquires its lock on the executor's thread.
        if (returnsEarly(target.method()) && !target.isAsync()) {
            throw attributes.misuse("has @Locked, but its result can complete after the lock is released."
                    + " Wait for the result inside the method, or use LockService.async()");
        }
        this.name = attributes.nodeName(locked.value(), directory);
        this.key =
                locked.key().isBlank() ? null : new LockKey(locked.key(), target.method(), attributes.owner(), beans);
        this.waitAtMost = attributes.duration("waitAtMost", locked.waitAtMost()).orElse(null);
        List<LockOption> all = new ArrayList<>(List.of(LockOption.reentrant()));
        if (locked.shared()) {
            all.add(LockOption.shared());
        }
        attributes.maxHold(locked.maxHold()).ifPresent(all::add);
        attributes.duration("lockDelay", locked.lockDelay()).ifPresent(delay -> {
            Checked.lockDelayMs(delay.toMillis());
            all.add(LockOption.lockDelay(delay));
        });
        this.options = all.toArray(LockOption[]::new);
    }

    private static boolean returnsEarly(Method method) {
        Class<?> type = method.getReturnType();
        return Stream.of(Future.class, CompletionStage.class, Flow.Publisher.class)
                        .anyMatch(each -> each.isAssignableFrom(type))
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null
                || KotlinDetector.isSuspendingFunction(method);
    }

    @Override
    public @Nullable Object invoke(LockService service, MethodInvocation call) throws Throwable {
        List<String> names = key == null
                ? List.of(name)
                : key.evaluate(call.getArguments()).stream()
                        .map(each -> service.nameOf(name, each))
                        .toList();
        try (Hold hold = acquire(service, names)) {
            return GuardedMethod.proceed(call, hold);
        }
    }

    private Hold acquire(LockService service, List<String> names) {
        try {
            if (names.size() == 1) {
                String only = names.getFirst();
                return waitAtMost == null ? service.lock(only, options) : service.tryLock(only, waitAtMost, options);
            }
            return waitAtMost == null
                    ? service.lockAll(names, options)
                    : service.tryLockAll(names, waitAtMost, options);
        } catch (InterruptedException interrupt) {
            throw GuardedMethod.cancelled("the wait for " + String.join(", ", names), interrupt);
        }
    }
}
