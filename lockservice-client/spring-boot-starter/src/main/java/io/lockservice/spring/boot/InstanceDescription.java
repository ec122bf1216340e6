package io.lockservice.spring.boot;

import io.lockservice.LockOption;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.springcloud.LockServiceRegistration;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;

/** How others reach this application, by its properties and what is known of its web server. */
record InstanceDescription(
        LockServiceProperties.Registration wanted,
        ApplicationIdentity identity,
        Environment environment,
        InetUtils network)
        implements OwnInstance {

    /** Fails the startup if the service has no name. */
    InstanceDescription {
        var _ = service(wanted, identity);
    }

    private static String service(LockServiceProperties.Registration wanted, ApplicationIdentity identity) {
        String service = wanted.service();
        return service == null ? identity.service() : service;
    }

    @Override
    public LockOption advertise(String tag) {
        return LockOption.advertise(service(wanted, identity), identity.instance(), tag);
    }

    /** The registration of an application whose web server listens on {@code listening}. */
    LockServiceRegistration on(int listening) {
        String address = wanted.address();
        Integer port = wanted.port();
        return LockServiceRegistration.of(
                service(wanted, identity),
                identity.instance(),
                new Instance(
                        address == null ? address() : address,
                        port == null ? listening : port,
                        wanted.tags(),
                        metadata(),
                        wanted.weight()));
    }

    private String address() {
        InetAddress bound = BlankAsUnsetHandler.value(environment, "server.address") == null
                ? null
                : environment.getProperty("server.address", InetAddress.class);
        return bound == null || bound.isAnyLocalAddress()
                ? network.findFirstNonLoopbackHostInfo().getIpAddress()
                : bound.getHostAddress();
    }

    /** Says whether the web server has TLS, unless the application says so itself. */
    private Map<String, String> metadata() {
        Map<String, Object> tls = Binder.get(environment)
                .bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                .orElse(Map.of());
        Map<String, String> all = new HashMap<>(wanted.metadata());
        if (!tls.isEmpty() && !"false".equals(String.valueOf(tls.get("enabled")))) {
            all.putIfAbsent("secure", "true");
        }
        return all;
    }
}
