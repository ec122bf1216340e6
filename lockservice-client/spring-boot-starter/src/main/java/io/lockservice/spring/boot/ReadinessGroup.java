package io.lockservice.spring.boot;

import io.lockservice.api.HealthyReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.MethodInvoker;
import org.springframework.util.ReflectionUtils;

/**
 * The actuator's health group {@code readiness}, judged as its probe over HTTP would be. Spring Boot 3 and 4 have the same methods in
 * different classes, so they are called by name.
 *
 * @param endpoint the {@code HealthEndpoint}, which also waits for reactive indicators
 * @param statusCodes the group's {@code HttpCodeStatusMapper}
 */
record ReadinessGroup(Object endpoint, Object statusCodes) {
    private static final String NAME = "readiness";
    private static final List<String> PACKAGES =
            List.of("org.springframework.boot.health.actuate.endpoint", "org.springframework.boot.actuate.health");

    /** Returns null if the application has no health endpoint, or that has no such group. */
    static @Nullable ReadinessGroup of(ApplicationContext context) {
        Object endpoint = bean(context, "HealthEndpoint");
        Object groups = bean(context, "HealthEndpointGroups");
        Object group = groups == null ? null : call(groups, "get", NAME);
        return endpoint == null || group == null
                ? null
                : new ReadinessGroup(endpoint, Objects.requireNonNull(call(group, "getHttpCodeStatusMapper")));
    }

    /** Runs the indicators, and returns the names of those that fail the group. Blocks, and throws what an indicator throws. */
    List<String> failing() {
        // A group without members has no health.
        Object health = call(endpoint, "healthForPath", (Object) new String[] {NAME});
        return health == null ? List.of() : failing("", health);
    }

    private List<String> failing(String path, Object health) {
        Object status = Objects.requireNonNull(call(health, "getStatus"));
        if (call(statusCodes, "getStatusCode", status) instanceof Integer code && HealthyReply.is(code)) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        if (ClassUtils.hasMethod(health.getClass(), "getComponents")
                && call(health, "getComponents") instanceof Map<?, ?> parts) {
            parts.forEach((name, part) -> names.addAll(failing(path + (path.isEmpty() ? "" : "/") + name, part)));
        }
        return names.isEmpty() ? List.of(path.isEmpty() ? NAME : path) : names;
    }

    private static @Nullable Object bean(ApplicationContext context, String type) {
        ClassLoader classes = context.getClassLoader();
        for (String each : PACKAGES) {
            if (ClassUtils.isPresent(each + "." + type, classes)) {
                return context.getBeanProvider(ClassUtils.resolveClassName(each + "." + type, classes))
                        .getIfUnique();
            }
        }
        return null;
    }

    private static @Nullable Object call(Object target, String method, Object... arguments) {
        MethodInvoker call = new MethodInvoker();
        call.setTargetObject(target);
        call.setTargetMethod(method);
        call.setArguments(arguments);
        try {
            call.prepare();
            return call.invoke();
        } catch (ReflectiveOperationException e) {
            ReflectionUtils.handleReflectionException(e);
            throw new IllegalStateException(e);
        }
    }
}
