package io.lockservice.server.http;

import io.lockservice.server.http.transport.RequestTransport;

/** Lets the tests of the client reach the server's routes in virtual time. */
public final class WithoutSocket {
    private WithoutSocket() {}

    public static void answer(HttpApi api, RequestTransport request) {
        api.answer(request);
    }
}
