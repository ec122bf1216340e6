package io.lockservice.spring.boot.config;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Notes which scoped beans the application has used. The refresh scope cannot be asked that. */
final class ScopedBeanTracker implements BeanPostProcessor {
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (ScopedProxyUtils.isScopedTarget(name)) {
            names.add(name);
        }
        return bean;
    }

    boolean has(String name) {
        return names.contains(name);
    }
}
