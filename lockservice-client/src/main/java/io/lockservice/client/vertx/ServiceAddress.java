package io.lockservice.client.vertx;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.Address;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The name of a service as a Vert.x address: {@code http.request(ServiceAddress.of("web").request())}.
 *
 * <p>This record implements {@link SocketAddress} so that you can also pass it to {@code RequestOptions.setServer}. Since version 5.1,
 * Vert.x sends a {@code Host} header only for that type of address, and most servers refuse a request without the header.
 *
 * @param service the name of the service
 * @param tag selects the instances with this tag; null selects all
 * @param moreTags the instances must have all of these too
 */
public record ServiceAddress(String service, @Nullable String tag, List<String> moreTags) implements SocketAddress {
    /**
     * Whether {@link #host} must return the service's name, as Vert.x 5.1 and later require. Vert.x 5.0 fills in the {@code Host} header
     * itself if the address has no host. The class {@code HttpClientConfig} exists only since 5.1, so its presence reveals the version.
     */
    private static final boolean VERTX_NEEDS_HOST_NAME =
            RequestOptions.class.getResource("HttpClientConfig.class") != null;

    /** A service address that has no host, so that TLS checks an instance's certificate against the instance's own address. */
    record WithoutHost(ServiceAddress address) implements Address {}

    /** Copies the tags. */
    public ServiceAddress {
        moreTags = List.copyOf(moreTags);
    }

    /** Creates an address with at most one tag. */
    public ServiceAddress(String service, @Nullable String tag) {
        this(service, tag, List.of());
    }

    /** Returns an address for all instances of a service. */
    public static ServiceAddress of(String service) {
        return new ServiceAddress(service, null);
    }

    /** Returns an address for the instances with this tag. */
    public ServiceAddress withTag(String value) {
        return new ServiceAddress(service, value);
    }

    /** Returns an address for the instances that have all of these tags. */
    public ServiceAddress withTags(String first, String... more) {
        return new ServiceAddress(service, first, List.of(more));
    }

    /**
     * Returns options for a request to this address, with the name of the service as the header {@code Host}.
     *
     * <p>TLS then checks an instance's certificate against the instance's own address, not the service's name. If you pass this record to
     * {@code setServer} yourself, the header and the check depend on the version of Vert.x.
     */
    public RequestOptions request() {
        return new RequestOptions().setServer(new WithoutHost(this)).putHeader(HttpHeaders.HOST, service);
    }

    @Override
    public @Nullable String host() {
        return VERTX_NEEDS_HOST_NAME ? service : null;
    }

    @Override
    public @Nullable String hostName() {
        return host();
    }

    @Override
    public @Nullable String hostAddress() {
        return null;
    }

    /** Returns -1: each instance has its own port. */
    @Override
    public int port() {
        return -1;
    }

    @Override
    public @Nullable String path() {
        return null;
    }

    @Override
    public boolean isInetSocket() {
        return true;
    }

    @Override
    public boolean isDomainSocket() {
        return false;
    }
}
