package io.lockservice.spring.boot;

import io.lockservice.client.registry.Health;
import io.lockservice.client.springcloud.LockServiceRegistration;
import io.lockservice.client.springcloud.LockServiceServiceRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/** Reports the application's instance as up while it is ready, and drains it before anything else stops. */
final class InstanceStatus implements SmartApplicationListener, SmartLifecycle {
    private final ApplicationContext context;
    private final LockServiceServiceRegistry services;
    private final Duration drainTime;
    private Health readiness = Health.down("the application is starting");

    /** Null before the web server has started, and from the start of the drain. */
    private @Nullable LockServiceRegistration serving;

    InstanceStatus(ApplicationContext context, LockServiceServiceRegistry services, Duration drainTime) {
        if (drainTime.isNegative()) {
            throw new IllegalArgumentException("lockservice.registration.drain-time must not be negative");
        }
        this.context = context;
        this.services = services;
        this.drainTime = drainTime;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return InstancePreRegisteredEvent.class.isAssignableFrom(type)
                || AvailabilityChangeEvent.class.isAssignableFrom(type)
                || ContextClosedEvent.class.isAssignableFrom(type);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof InstancePreRegisteredEvent coming
                && coming.getRegistration() instanceof LockServiceRegistration registration
                && context.getBeansOfType(AutoServiceRegistration.class).containsValue(event.getSource())) {
            serve(registration);
            // The endpoint looks for a bean when it is created, but then the port is not known yet.
            context.getBeanProvider(ServiceRegistryEndpoint.class)
                    .forEach(endpoint -> endpoint.setRegistration(registration));
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof ReadinessState state) {
            follow(state);
        } else if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(context)) {
            // Other listeners of this event begin to stop what requests need.
            stop();
        }
    }

    private synchronized void serve(LockServiceRegistration registration) {
        serving = registration;
        services.report(registration, readiness);
    }

    private synchronized void follow(ReadinessState state) {
        readiness =
                state == ReadinessState.ACCEPTING_TRAFFIC ? Health.UP : Health.down("the application refuses traffic");
        if (serving != null) {
            services.report(serving, readiness);
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void start() {
        // This runs from the moment at which the instance is registered.
    }

    /** Keeps the application serving until its callers know that they must go elsewhere. */
    @Override
    public void stop() {
        LockServiceRegistration leaving;
        synchronized (this) {
            leaving = serving;
            serving = null;
        }
        if (leaving != null && services.drain(leaving, "the application is stopping")) {
            try {
                Thread.sleep(drainTime.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return serving != null;
    }

    /** The web server of a paused context keeps running. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
