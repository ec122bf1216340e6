package io.lockservice.spring.boot;

import io.lockservice.client.springcloud.LockServiceRegistration;
import io.lockservice.client.springcloud.LockServiceServiceRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after its web server has started, and deregisters it before that stops. For Spring Boot 3;
 * {@link io.lockservice.client.springcloud.LockServiceAutoRegistration} also calls Spring Cloud's hooks.
 */
final class Boot3AutoRegistration implements SmartLifecycle, AutoServiceRegistration {
    /** Spring Boot starts the web server, and stops it gracefully, in phases that are lower by 1,024 and more. */
    private static final int PHASE = DEFAULT_PHASE - 512;

    private final ApplicationContext context;
    private final LockServiceServiceRegistry services;
    private final InstanceDescription description;
    private volatile @Nullable LockServiceRegistration registration;

    Boot3AutoRegistration(
            ApplicationContext context, LockServiceServiceRegistry services, InstanceDescription description) {
        this.context = context;
        this.services = services;
        this.description = description;
    }

    @Override
    public void start() {
        Integer port = context.getEnvironment().getProperty("local.server.port", Integer.class);
        if (port != null) {
            LockServiceRegistration begun = description.on(port);
            registration = begun;
            context.publishEvent(new InstancePreRegisteredEvent(this, begun));
            services.register(begun);
            context.publishEvent(new InstanceRegisteredEvent<>(this, begun));
        }
    }

    @Override
    public void stop() {
        services.deregister(registration);
        registration = null;
    }

    @Override
    public boolean isRunning() {
        return registration != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
