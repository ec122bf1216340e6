package io.lockservice.client.vertx;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.Address;
import org.jspecify.annotations.Nullable;

/**
 * The name of a service as a Vert.x address: {@code http.request(ServiceAddress.of("web").request())}.
 *
 * @param service the name of the service
 * @param tag selects the instances with this tag; null selects all
 */
public record ServiceAddress(String service, @Nullable String tag) implements Address {
    /** Returns an address for all instances of a service. */
    public static ServiceAddress of(String service) {
        return new ServiceAddress(service, null);
    }

    /** Returns an address for the instances with this tag. */
    public ServiceAddress withTag(String value) {
        return new ServiceAddress(service, value);
    }

    /**
     * Returns options for a request to this address, with the name of the service as the header {@code Host}. With only {@code
     * setServer}, Vert.x 5.2 sends no such header, and most servers refuse the request.
     */
    public RequestOptions request() {
        return new RequestOptions().setServer(this).putHeader(HttpHeaders.HOST, service);
    }
}
