package io.lockservice.client.springcloud;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.cloud.client.serviceregistry.AbstractAutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextPausedEvent;
import org.springframework.context.event.ContextStoppedEvent;
import org.springframework.context.event.EventListener;

/**
 * Registers an application when its web server starts to listen, and deregisters it before the server stops. Follows Spring Cloud's
 * properties, events and lifecycle. A management server on a separate port is not registered.
 *
 * <p>Needs Spring Boot 4. This class does not report readiness or drain the instance; lockservice's Spring Boot starter does both. An
 * application without the starter reports its readiness by calling {@code LockServiceServiceRegistry.report}.
 */
// This class uses deprecated methods of Spring Cloud, because there is no other way to pass the configuration or to
// learn the port.
@SuppressWarnings("deprecation")
public final class LockServiceAutoRegistration extends AbstractAutoServiceRegistration<LockServiceRegistration> {
    private final AutoServiceRegistrationProperties properties;
    private final IntFunction<LockServiceRegistration> instanceForPort;
    private @Nullable LockServiceRegistration registration;

    /**
     * Creates the registration. Define it as a bean, so that Spring starts and stops it.
     *
     * @param properties the properties below {@code spring.cloud.service-registry.auto-registration}
     * @param instance returns the instance to register for the port on which the web server listens
     */
    public LockServiceAutoRegistration(
            ApplicationContext context,
            LockServiceServiceRegistry registry,
            AutoServiceRegistrationProperties properties,
            IntFunction<LockServiceRegistration> instance) {
        super(context, registry, properties);
        this.properties = properties;
        this.instanceForPort = instance;
    }

    @Override
    protected Object getConfiguration() {
        return properties;
    }

    @Override
    protected boolean isEnabled() {
        return properties.isEnabled();
    }

    /**
     * Registers the application when its web server starts. First clears the port that Spring Cloud has cached, because a restarted server
     * may listen on a different port.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // Ignores the events of other contexts.
    public void onApplicationEvent(WebServerInitializedEvent event) {
        if (event.getApplicationContext() == getContext()) {
            stop();
            synchronized (this) {
                getPort().set(0);
                registration = null;
            }
        }
        super.onApplicationEvent(event);
    }

    /** Returns the instance to register. It is cached until the web server restarts, so that Spring later deregisters the same instance. */
    @Override
    protected synchronized LockServiceRegistration getRegistration() {
        LockServiceRegistration known = registration;
        if (known == null) {
            known = instanceForPort.apply(getPort().get());
            registration = known;
        }
        return known;
    }

    /**
     * Deregisters the application when its context closes. This happens just before Spring stops the web server, so that callers are not
     * sent to a closed port.
     */
    @EventListener
    @SuppressWarnings("ReferenceEquality") // Ignores the events of other contexts.
    void onContextClosed(ContextClosedEvent event) {
        if (event.getApplicationContext() == getContext()) {
            stop();
        }
    }

    /** Deregisters the application when its context stops. A context that is only paused keeps its web server, and so stays registered. */
    @EventListener
    @SuppressWarnings("ReferenceEquality") // Ignores the events of other contexts.
    void onContextStopped(ContextStoppedEvent event) {
        if (event.getApplicationContext() == getContext() && !(event instanceof ContextPausedEvent)) {
            stop();
        }
    }

    @Override
    protected boolean shouldRegisterManagement() {
        return false;
    }

    @Override
    protected LockServiceRegistration getManagementRegistration() {
        throw new UnsupportedOperationException("management servers cannot be registered");
    }
}
