package io.lockservice.spring.boot.election;

import io.lockservice.LeadershipEvent;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.AbstractApplicationEventMulticaster;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the listeners that publishing an event would call. Publishing itself ends at the first listener that throws, and does not
 * wait for them if the application's multicaster has an executor.
 */
final class LeaderListeners {
    /** Both methods are protected, and their objects are the application's. */
    private static final Method LISTENERS = accessible(
            AbstractApplicationEventMulticaster.class,
            "getApplicationListeners",
            ApplicationEvent.class,
            ResolvableType.class);

    private static final Method TARGET = accessible(ApplicationListenerMethodAdapter.class, "getTargetMethod");

    private final List<ApplicationEventMulticaster> multicasters = new ArrayList<>();

    LeaderListeners(ApplicationContext application) {
        for (ApplicationContext each = application; each != null; each = each.getParent()) {
            multicasters.add(each.getBean(
                    AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME,
                    ApplicationEventMulticaster.class));
        }
    }

    private static Method accessible(Class<?> type, String name, Class<?>... parameters) {
        Method method = ReflectionUtils.findMethod(type, name, parameters);
        if (method == null) {
            throw unsupported(type, name);
        }
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    static IllegalStateException unsupported(Class<?> type, String member) {
        return new IllegalStateException("the leader election needs " + type.getName() + "." + member
                + ", which this version of Spring lacks; use a version of Spring Boot that the starter's manual names");
    }

    List<ApplicationListener<?>> of(ApplicationEvent event) {
        List<ApplicationListener<?>> all = new ArrayList<>();
        for (ApplicationEventMulticaster each : multicasters) {
            if (each instanceof AbstractApplicationEventMulticaster
                    && ReflectionUtils.invokeMethod(LISTENERS, each, event, ResolvableType.forInstance(event))
                            instanceof Collection<?> found) {
                found.forEach(listener -> all.add((ApplicationListener<?>) listener));
            } else {
                all.add(each::multicastEvent);
            }
        }
        return all;
    }

    /** One call for each listener of {@code change}. */
    List<Runnable> calls(LeadershipEvent change) {
        ApplicationEvent event = new PayloadApplicationEvent<>(this, change);
        return of(event).stream().<Runnable>map(each -> () -> call(each, event)).toList();
    }

    /** Calls one listener. Spring's multicaster knows how to skip a lambda that is for other events. */
    static void call(ApplicationListener<?> listener, ApplicationEvent event) {
        new SimpleApplicationEventMulticaster() {
            void call() {
                invokeListener(listener, event);
            }
        }.call();
    }

    /** The methods with {@code @Async} that get {@code event}. */
    List<Method> asynchronous(ApplicationEvent event) {
        return of(event).stream()
                .map(LeaderListeners::methodOf)
                .filter(method -> AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class))
                .toList();
    }

    private static Method methodOf(ApplicationListener<?> listener) {
        return (Method) Objects.requireNonNull(
                listener instanceof ApplicationListenerMethodAdapter
                        ? ReflectionUtils.invokeMethod(TARGET, listener)
                        : ReflectionUtils.findMethod(
                                AopProxyUtils.ultimateTargetClass(listener),
                                "onApplicationEvent",
                                ApplicationEvent.class));
    }
}
