package io.lockservice.server.http.route;

import io.lockservice.check.Check;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.request.Target;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes HTTP requests with Vert.x Web, which gets one route for each path of the table. ADR 17 says why these are regular
 * expressions, and why no handler of Vert.x Web is used. Threading: one event loop.
 */
public final class WebRouter implements Handler<HttpServerRequest> {
    private static final int BAD_REQUEST = 400;

    private final RouteTable table;
    private final BiConsumer<HttpServerRequest, Route> server;
    private final Router router;

    /** The request that is being routed. The router's own wrapper of it would hide the connection of a channel's WebSocket. */
    private @Nullable HttpServerRequest current;

    /** {@code server} gets every request with its route, also one that is to be refused. */
    public WebRouter(Vertx vertx, RouteTable table, BiConsumer<HttpServerRequest, Route> server) {
        this.table = table;
        this.server = server;
        this.router = Router.router(vertx);
        for (Endpoint each : table.endpoints()) {
            router.routeWithRegex(each.regex())
                    .useNormalizedPath(false)
                    .handler(routed ->
                            server.accept(take(), each.route(routed.request().method())));
        }
        router.route().handler(_ -> unrouted(take())).failureHandler(this::failed);
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (request.uri().startsWith("/")) {
            current = request;
            router.handle(request);
        } else {
            // The router would read some of these targets as "/".
            unrouted(request);
        }
    }

    /** The router refuses an invalid Host header before it looks at the path. The server's refusal says what is wrong. */
    private void failed(RoutingContext routed) {
        if (routed.statusCode() == BAD_REQUEST) {
            unrouted(take());
        } else {
            routed.next();
        }
    }

    private void unrouted(HttpServerRequest request) {
        server.accept(request, table.find(request.method(), Target.parse(request.uri())));
    }

    private HttpServerRequest take() {
        HttpServerRequest request = Check.present(current, "the router calls one handler, and at once");
        current = null;
        return request;
    }
}
