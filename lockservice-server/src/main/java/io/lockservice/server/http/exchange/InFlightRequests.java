package io.lockservice.server.http.exchange;

import io.lockservice.server.driver.LoopThrottler;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The requests of a server that wait, and whose callers can lose their credentials or a right in the meantime. */
public final class InFlightRequests {
    /** How many entries of lists the replies of one turn of the event loop have: at least, and at most. */
    private static final long ENTRIES_AT_ONCE = 5_000;

    private static final long MOST_ENTRIES = 100_000;

    private final Set<InFlightRequest> all = new LinkedHashSet<>();
    private final FanOut fanOut;
    private @Nullable LoopThrottler turns;

    /** {@code replyBytes} is the sum of all large replies since the start. */
    public InFlightRequests(LongSupplier replyBytes) {
        this.fanOut = new FanOut(replyBytes);
    }

    FanOut fanOut() {
        return fanOut;
    }

    /** Spreads the replies to waits that end together. {@code loop} is the event loop of all requests. */
    LoopThrottler turns(Context loop) {
        if (turns == null) {
            Vertx vertx = loop.owner();
            turns = new LoopThrottler(
                    ENTRIES_AT_ONCE, MOST_ENTRIES, next -> vertx.setTimer(1, due -> next.run()), System::nanoTime);
        }
        return turns;
    }

    synchronized void add(InFlightRequest wait) {
        all.add(wait);
    }

    synchronized void remove(InFlightRequest wait) {
        all.remove(wait);
    }

    /** Ends the requests whose credentials or right have ended. Call this about once a second, on the event loop of the requests. */
    public void sweep() {
        now().forEach(InFlightRequest::check);
    }

    private synchronized List<InFlightRequest> now() {
        return List.copyOf(all);
    }
}
