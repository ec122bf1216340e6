package io.lockservice.server.http.route;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.exchange.Route.Trait;
import io.lockservice.server.http.request.Target;
import io.vertx.core.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Finds the route of a request by its path exactly as sent, because decoding or normalizing would change the names in it. */
public final class RouteTable {
    private static final Route NOT_FOUND =
            new Route(Endpoint.OTHER, "", RouteTable::notFound, Trait.QUERY, Trait.ANY_TYPE);

    private final List<Route> rows;
    private final List<Endpoint> endpoints;

    /** Paths are tried in the order of their first rows. */
    public RouteTable(Route... rows) {
        this.rows = List.of(rows);
        this.endpoints = this.rows.stream()
                .collect(Collectors.groupingBy(Route::path, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Endpoint::new)
                .toList();
    }

    /** The rows as they were given. */
    public List<Route> rows() {
        return rows;
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    /** The route for a request. If the table has none, the result is a route that replies with 404 or 405. */
    public Route find(HttpMethod method, Target target) {
        String path = target.path();
        for (Endpoint each : endpoints) {
            if (each.matches(path)) {
                return each.route(method);
            }
        }
        Route near = rows.stream().filter(row -> covers(row, path)).findFirst().orElse(NOT_FOUND);
        return new Route(Endpoint.OTHER, near.path(), RouteTable::notFound, Endpoint.like(near, method));
    }

    /** A mistyped path can still have the secret id of the route that was meant, and a mistyped probe has no credentials. */
    private static boolean covers(Route row, String path) {
        String directory =
                row.is(Trait.PROBE) ? row.path().substring(0, row.path().lastIndexOf('/')) : row.prefix();
        return (row.is(Trait.PROBE) || !directory.equals(row.path())) && path.startsWith(directory + "/");
    }

    private static void notFound(Exchange exchange) {
        throw new ProblemException(
                ProblemCode.NOT_FOUND, "there is no such resource; GET /openapi.yaml describes all of them");
    }
}
