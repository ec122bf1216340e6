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
 * <p>You can also pass this record directly to {@code RequestOptions.setServer}. It implements {@link SocketAddress} so that such a request
 * gets a {@code Host} header, which most servers require. Vert.x 5.1 and later omit the header for other types of address.
 *
 * @param service the name of the service
 * @param tag selects the instances with this tag; null selects all
 * @param moreTags the instances must have all of these too
 */
public record ServiceAddress(String service, @Nullable String tag, List<String> moreTags) implements SocketAddress {
    /**
     * Whether {@link #host} must return the service's name, which is the case with Vert.x 5.1 and later. With Vert.x 5.0, the method
     * returns null, and Vert.x fills in the {@code Host} header itself.
     *
     * <p>The version is detected by looking for the class {@code HttpClientConfig}, which was added in 5.1.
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
     * Returns options for a request to this address. With these options:
     *
     * <ul>
     *   <li>The {@code Host} header is the service's name.
     *   <li>TLS checks an instance's certificate against the instance's own address, not against the service's name.
     * </ul>
     *
     * <p>If you instead pass this record directly to {@code RequestOptions.setServer}, both behaviors depend on the version of Vert.x.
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
