package io.lockservice.client.engine;

import io.lockservice.client.transport.Headers;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Collects the idempotency keys that will never be sent again, for one session or for a client's calls outside
 * sessions. Each write tells the cell to forget one of these keys. The cell thus stores about as many outcomes as there
 * are writes in progress, instead of all outcomes of the last ten minutes. This class must be used only on the client's
 * event loop.
 */
final class SpentKeys {
    static final String HEADER = "Lockservice-Forget-Key";

    private final ArrayDeque<String> keys = new ArrayDeque<>(1);

    /** Adds the header that tells the cell to forget the oldest key, if there is one. */
    Headers forgetOne(Headers headers) {
        String oldest = keys.poll();
        return oldest == null ? headers : headers.with(HEADER, oldest);
    }

    /** Adds a key, unless it is null. */
    void add(@Nullable String key) {
        if (key != null) {
            keys.add(key);
        }
    }
}
