package io.lockservice.spring.boot;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.registry.Health;
import io.lockservice.client.springcloud.LockServiceRegistration;
import io.lockservice.client.springcloud.LockServiceServiceRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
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

/**
 * Reports the application's instance as up while it accepts traffic and its readiness group passes, and drains it before anything else
 * stops.
 */
final class InstanceStatus implements SmartApplicationListener, SmartLifecycle {
    private static final System.Logger LOG = PlainLog.of(InstanceStatus.class);
    private static final long MIN_READINESS_MS = 100;
    private static final Health STARTING = Health.down("the application is starting");
    private static final Health REFUSING = Health.down("the application rejects traffic");

    private final ApplicationContext context;
    private final LockServiceServiceRegistry services;
    private final Duration drainTime;
    private final LockServiceProperties.Readiness settings;

    /** What the latest {@link ReadinessState} says. */
    private Health readiness = STARTING;

    /** Null before the web server has started, and from the start of the drain. */
    private @Nullable LockServiceRegistration serving;

    private @Nullable ReadinessGroup group;

    /** Runs only while the group decides the status. */
    private @Nullable ReadinessPoll poll;

    InstanceStatus(
            ApplicationContext context,
            LockServiceServiceRegistry services,
            LockServiceProperties.Registration wanted) {
        this.context = context;
        this.services = services;
        this.drainTime = wanted.drainTime();
        this.settings = wanted.readiness();
        if (drainTime.isNegative()) {
            throw new IllegalArgumentException("lockservice.registration.drain-time must not be negative");
        }
        if (settings.interval().toMillis() < MIN_READINESS_MS
                || settings.timeout().toMillis() < MIN_READINESS_MS) {
            throw new IllegalArgumentException(
                    "lockservice.registration.readiness.interval and timeout must be at least 100ms; write a unit, as in 5s");
        }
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
            serve(registration, findGroup());
            // The endpoint looks for a bean when it is created, but then the port is not known yet.
            context.getBeanProvider(ServiceRegistryEndpoint.class)
                    .forEach(endpoint -> endpoint.setRegistration(registration));
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof ReadinessState state) {
            // The group reads the state from this bean, which Spring would tell only after this listener.
            context.getBeanProvider(ApplicationAvailabilityBean.class).forEach(bean -> bean.onApplicationEvent(change));
            follow(state == ReadinessState.ACCEPTING_TRAFFIC ? Health.UP : REFUSING);
        } else if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(context)) {
            // Other listeners of this event begin to stop what requests need.
            stop();
        }
    }

    private @Nullable ReadinessGroup findGroup() {
        ReadinessGroup found = settings.enabled() ? ReadinessGroup.of(context) : null;
        String rest = found != null
                ? " and the health group readiness, which is asked every "
                        + settings.interval().toMillis() + " ms"
                : ", but no health indicator, because "
                        + (settings.enabled()
                                ? "the application has no health endpoint with the group readiness"
                                : "lockservice.registration.readiness.enabled is false");
        LOG.log(System.Logger.Level.INFO, "the status of this instance follows the ReadinessState" + rest);
        return found;
    }

    private synchronized void serve(LockServiceRegistration registration, @Nullable ReadinessGroup found) {
        serving = registration;
        group = found;
        // Nobody may find the instance before the group has passed.
        services.report(registration, STARTING);
        report();
    }

    private synchronized void follow(Health now) {
        if (!now.equals(readiness)) {
            readiness = now;
            report();
        }
    }

    private void report() {
        endPoll();
        if (serving != null && group != null && readiness.isUp()) {
            poll = new ReadinessPoll(group, settings, this::polled);
            poll.begin();
        } else if (serving != null) {
            services.report(serving, readiness);
        }
    }

    /** A late result must not undo a drain or a refusal of traffic. */
    private synchronized void polled(ReadinessPoll by, Health health) {
        if (serving != null && by.equals(poll)) {
            services.report(serving, health);
        }
    }

    private void endPoll() {
        if (poll != null) {
            poll.close();
            poll = null;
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
            endPoll();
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
