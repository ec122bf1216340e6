package io.lockservice.server.http.route;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.exchange.Route.Trait;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes of one path. The replies to HEAD, to OPTIONS and to methods that the path lacks follow from them. */
final class Endpoint {
    /** Stands for the methods that have no row. */
    static final HttpMethod OTHER = HttpMethod.valueOf("OTHER");

    private final String prefix;
    private final Pattern pattern;
    private final boolean takesAnyName;
    private final Map<HttpMethod, Route> routes = new LinkedHashMap<>();
    private final Route first;

    Endpoint(List<Route> rows) {
        first = rows.getFirst();
        prefix = first.prefix();
        takesAnyName = first.path().equals(prefix + "/{name}");
        // A parameter may be empty, so that its handler can say what is wrong with it.
        pattern = Pattern.compile(
                first.path().replace(".", "\\.").replace("{name}", "(?s:.*)").replaceAll("\\{\\w+}", "[^/]*"));
        for (Route row : rows) {
            if (routes.put(row.method(), row) != null) {
                throw new IllegalArgumentException("the table has " + row + " twice");
            }
            if (row.method().equals(HttpMethod.GET) && !row.is(Trait.NO_HEAD)) {
                routes.put(HttpMethod.HEAD, row);
            }
        }
        routes.put(
                HttpMethod.OPTIONS,
                new Route(HttpMethod.OPTIONS, first.path(), this::options, like(first, HttpMethod.OPTIONS)));
    }

    /** The traits of a reply to {@code method} that needs nothing but the path of {@code row}. */
    static Trait[] like(Route row, HttpMethod method) {
        List<Trait> traits = new ArrayList<>(List.of(Trait.QUERY, Trait.ANY_TYPE));
        Stream.of(Trait.PUBLIC, Trait.PROBE, Trait.SECRET_ID).filter(row::is).forEach(traits::add);
        if (method.equals(HttpMethod.OPTIONS)) {
            // Browsers send no credentials with the preflight of a cross-origin request.
            traits.add(Trait.PUBLIC);
        } else if (method.equals(HttpMethod.DELETE)) {
            traits.add(Trait.URGENT);
        }
        return traits.toArray(Trait[]::new);
    }

    /** Has no groups, because Vert.x Web would decode them, and fail on a malformed name before its handler can explain that. */
    String regex() {
        return pattern.pattern();
    }

    boolean matches(String path) {
        return path.startsWith(prefix)
                && (takesAnyName
                        ? path.startsWith("/", prefix.length())
                        : pattern.matcher(path).matches());
    }

    Route route(HttpMethod method) {
        Route found = routes.get(method);
        return found != null ? found : new Route(OTHER, first.path(), this::refuse, like(first, method));
    }

    private void options(Exchange exchange) {
        exchange.header("Allow", allowed());
        exchange.sendNothing(204);
    }

    private void refuse(Exchange exchange) {
        exchange.header("Allow", allowed());
        throw new ProblemException(
                ProblemCode.METHOD_NOT_ALLOWED,
                exchange.method().name() + " is not allowed here; use " + advice(exchange));
    }

    /** Names the route that the caller probably meant, or else the methods of this path. */
    private String advice(Exchange exchange) {
        HttpMethod method = exchange.method();
        if (method.equals(HttpMethod.DELETE) && prefix.equals("/v1/files")) {
            return "DELETE /v1/nodes" + exchange.path().substring(prefix.length());
        } else if (first.path().equals("/v1/services/{service}")) {
            return (method.equals(HttpMethod.DELETE) ? "DELETE " : "PUT ") + exchange.path() + "/INSTANCE_ID";
        }
        return allowed();
    }

    private String allowed() {
        return routes.keySet().stream().map(HttpMethod::name).collect(Collectors.joining(", "));
    }
}
