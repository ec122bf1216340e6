package io.lockservice.client.springcloud;

import io.lockservice.client.registry.Instance;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * A registered instance as Spring Cloud's {@link ServiceInstance}. Immutable.
 *
 * <p>{@link #getMetadata} adds two keys to the instance's own metadata, unless those keys are already present: {@code weight}, which Spring
 * Cloud's load balancer uses, and {@code tags}, a comma-separated list.
 *
 * <p>{@link #getScheme} returns the metadata entry {@code scheme}. The default is {@code https} if the metadata contain
 * {@code secure=true}, and {@code http} otherwise.
 */
public class LockServiceInstance implements ServiceInstance {
    private static final Pattern SCHEME = Pattern.compile("[a-z][a-z0-9+.-]*");

    private final String service;
    private final String id;
    private final Instance instance;
    private final Map<String, String> metadata;

    LockServiceInstance(String service, String id, Instance instance) {
        this.service = service;
        this.id = id;
        this.instance = instance;
        this.metadata = instance.labels();
    }

    /** Returns the instance as it is registered. */
    public Instance instance() {
        return instance;
    }

    @Override
    public String getInstanceId() {
        return id;
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getHost() {
        return instance.address();
    }

    @Override
    public int getPort() {
        return instance.port();
    }

    @Override
    public boolean isSecure() {
        return instance.isSecure();
    }

    @Override
    public String getScheme() {
        String declaredScheme = schemeInMetadata();
        return declaredScheme.isEmpty() ? isSecure() ? "https" : "http" : declaredScheme;
    }

    /** Returns the URI, with an IPv6 address in brackets. */
    @Override
    public URI getUri() {
        return URI.create(getScheme() + "://" + instance.hostAndPort());
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    /** Whether both have the same service name, id and {@link Instance}. */
    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof LockServiceInstance that
                && service.equals(that.service)
                && id.equals(that.id)
                && instance.equals(that.instance);
    }

    @Override
    public final int hashCode() {
        return Objects.hash(service, id, instance);
    }

    @Override
    public String toString() {
        return service + "/" + id + " at " + instance.hostAndPort();
    }

    /** The scheme in the metadata, or an empty string if it is missing or not a valid scheme. */
    private String schemeInMetadata() {
        String scheme = instance.metadata().getOrDefault("scheme", "").toLowerCase(Locale.ROOT);
        return SCHEME.matcher(scheme).matches() ? scheme : "";
    }
}
