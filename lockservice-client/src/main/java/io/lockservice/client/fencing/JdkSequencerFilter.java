package io.lockservice.client.fencing;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import io.lockservice.api.Sequencer;
import io.lockservice.client.engine.Await;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;

/**
 * A filter for the JDK's HTTP server that passes on only the requests a {@link FencingPolicy} allows. It blocks the exchange's
 * thread while the cell confirms a sequencer, at most for the client's operation timeout, or while a token is saved. Up to 4
 * MiB of a refused request are read and discarded, so that a client that is still sending can receive the response.
 *
 * <pre>{@code
 * server.createContext("/orders", handler).getFilters().add(JdkSequencerFilter.of(policy));
 * }</pre>
 */
public final class JdkSequencerFilter extends Filter {
    private static final int MAX_DISCARDED_BODY_BYTES = 4 << 20;

    private final FencingPolicy policy;

    private JdkSequencerFilter(FencingPolicy policy) {
        this.policy = policy;
    }

    /** Creates a filter with this policy. */
    public static JdkSequencerFilter of(FencingPolicy policy) {
        return new JdkSequencerFilter(policy);
    }

    /** Returns the sequencer in the request's header, or empty if there is none. Does not check whether it is valid. */
    public static Optional<Sequencer> sequencer(HttpExchange exchange) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(FencingPolicy.HEADER))
                .flatMap(Sequencer::parse);
    }

    @Override
    public String description() {
        return "rejects requests of former lock holders";
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        String lock = policy.lockFor(
                exchange.getRequestMethod(), exchange.getRequestURI().getRawPath());
        Optional<ProblemDetails> refusal = lock == null ? Optional.empty() : findRefusal(exchange, lock);
        if (refusal.isPresent()) {
            refuse(exchange, refusal.get());
        } else {
            chain.doFilter(exchange);
        }
    }

    private Optional<ProblemDetails> findRefusal(HttpExchange exchange, String lock) throws IOException {
        List<String> headers = exchange.getRequestHeaders().getOrDefault(FencingPolicy.HEADER, List.of());
        Optional<ProblemDetails> localRefusal = policy.checkLocally(lock, headers);
        if (localRefusal.isPresent()) {
            return localRefusal;
        }
        Optional<ProblemDetails> cellRefusal = await(policy.checkWithCell(headers.getFirst()));
        return cellRefusal.isPresent()
                ? cellRefusal
                : policy.checkWithGuard(lock, sequencer(exchange).orElseThrow());
    }

    /** Blocks until the future is complete. No timeout is needed, because the client's operation has one. */
    private static <T> T await(Future<T> future) throws IOException {
        try {
            return Await.result(future);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while checking a sequencer");
        }
    }

    private static void refuse(HttpExchange exchange, ProblemDetails refusal) throws IOException {
        try (exchange) {
            // Drain the request body so that the client receives the response. Closing the exchange with most of the
            // body unread would reset the connection.
            discardBody(exchange.getRequestBody());
            byte[] body = refusal.body().getBytes();
            exchange.getResponseHeaders().set("Content-Type", ProblemDetails.MEDIA_TYPE);
            boolean bodiless = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(refusal.status(), bodiless ? -1 : body.length);
            if (!bodiless) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private static void discardBody(InputStream body) throws IOException {
        byte[] chunk = new byte[8_192];
        int left = MAX_DISCARDED_BODY_BYTES;
        int read = body.read(chunk);
        while (read >= 0 && left > 0) {
            left -= read;
            read = body.read(chunk);
        }
    }
}
