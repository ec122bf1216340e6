package io.lockservice.server.http.exchange;

import io.vertx.core.http.HttpMethod;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/** One row of the table of routes: a method, a path, a handler, and what the server must know before it calls that handler. */
public final class Route {
    /** A fact about a route. A route without any needs credentials, counts as one request, takes no query and replies in JSON. */
    public enum Trait {
        /** Needs no credentials. */
        PUBLIC,
        /** A health probe, which is answered even if the replica has no room for more connections. */
        PROBE,
        /** Only operators may call it. */
        OPERATORS,
        /** Gives something back or keeps a session alive. It may use the reserves of limits, and no rate counts it. */
        URGENT,
        /** Bypasses the flow control of a channel. */
        KEEP_ALIVE,
        /** On a channel it queues behind the keep-alives, so that a replica takes no more sessions than it can keep alive. */
        OPENS_SESSION,
        /** The handler counts the request against the caller's rate, because only the body tells how much it is. */
        COUNTED_BY_BODY,
        /** The path has an id that works like a password, so logs show only what comes before it. */
        SECRET_ID,
        /** A WebSocket handshake, whose handler refuses a body without waiting for its end. */
        HANDSHAKE,
        /** A channel cannot carry it. */
        OWN_CONNECTION,
        /** The handler reads query parameters, and must call {@code Query.finish}. */
        QUERY,
        /** The reply need not be JSON. The handler checks the Accept header. */
        ANY_TYPE,
        /** A GET whose reply may have no end, so it does not answer HEAD. */
        NO_HEAD
    }

    private final HttpMethod method;
    private final String path;
    private final String prefix;
    private final Consumer<Exchange> handler;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    /** {@code path} is written as in {@code openapi.yaml}. A parameter is one segment, but {@code {name}} is all the rest. */
    public Route(HttpMethod method, String path, Consumer<Exchange> handler, Trait... traits) {
        this.method = method;
        this.path = path;
        this.prefix = path.contains("/{") ? path.substring(0, path.indexOf("/{")) : path;
        this.handler = handler;
        Collections.addAll(this.traits, traits);
    }

    /** The method. A GET also answers HEAD. */
    public HttpMethod method() {
        return method;
    }

    /** The path, with its parameters in braces. */
    public String path() {
        return path;
    }

    /** The path before its first parameter, without the slash between them. */
    public String prefix() {
        return prefix;
    }

    /** Whether the row has this trait. */
    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Checks what all routes have in common, and calls the handler. Throws the refusal of a request that fails a check. */
    public void handle(Exchange exchange) {
        exchange.checkHeaders();
        if (is(Trait.COUNTED_BY_BODY)) {
            exchange.countLater();
        } else if (!is(Trait.URGENT)) {
            exchange.countOne();
        }
        if (!is(Trait.ANY_TYPE)) {
            exchange.requireAcceptJson();
        }
        if (is(Trait.OPERATORS)) {
            exchange.caller().requireOperator();
        }
        if (!is(Trait.QUERY)) {
            exchange.query().finish();
        }
        if (is(Trait.OWN_CONNECTION)) {
            exchange.ownConnection("a channel does not carry " + this + "; send it by HTTP");
        }
        if ((method.equals(HttpMethod.GET) || method.equals(HttpMethod.DELETE)) && !is(Trait.HANDSHAKE)) {
            exchange.withoutBody(() -> handler.accept(exchange));
        } else {
            handler.accept(exchange);
        }
    }

    /** Calls the handler again, for a read that has passed the checks. */
    void repeat(Exchange exchange) {
        handler.accept(exchange);
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
