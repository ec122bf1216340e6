package io.lockservice.server.http.exchange;

import io.vertx.core.http.HttpMethod;

/** Handles all requests below one path. */
@FunctionalInterface
public interface Resource {
    /** Handles a request. The reply may be sent later. If this method throws, the exception becomes the reply. */
    void handle(Exchange exchange);

    /** Counts a request against the rate of its caller, before it is handled. A DELETE gives something back, so it is free. */
    default void count(Exchange exchange) {
        if (!exchange.method().equals(HttpMethod.DELETE)) {
            exchange.countRequests(1);
        }
    }
}
