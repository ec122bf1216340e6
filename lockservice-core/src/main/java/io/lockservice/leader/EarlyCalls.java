package io.lockservice.leader;

import io.lockservice.api.Request;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls that have arrived before this leader could serve, and those behind them. It drops what does not fit, and the origins retry. */
final class EarlyCalls {
    private static final int MOST_CALLS = 20_000;

    /** Keep-alives have a separate limit, so that no session expires because of other calls. */
    private static final int MOST_KEEP_ALIVES = 200_000;

    private final Map<CallKey, Arrival> keepAlives = new LinkedHashMap<>();
    private final Map<CallKey, Arrival> others = new LinkedHashMap<>();

    void add(CallKey key, Arrival arrival) {
        boolean isKeepAlive = isKeepAlive(arrival);
        Map<CallKey, Arrival> lane = isKeepAlive ? keepAlives : others;
        if (lane.size() < (isKeepAlive ? MOST_KEEP_ALIVES : MOST_CALLS)) {
            lane.put(key, arrival);
        }
    }

    private static boolean isKeepAlive(Arrival arrival) {
        return arrival.call().request() instanceof Request.KeepAlive;
    }

    /** Whether a new call would overtake one of these. Keep-alives have no order. */
    boolean areBefore(Arrival arrival) {
        return !others.isEmpty() && !isKeepAlive(arrival);
    }

    /** Removes and returns the next call, or returns null. Sessions come first (Burrows, section 2.9, step 4). */
    @Nullable
    Arrival next() {
        Iterator<Arrival> lane =
                (keepAlives.isEmpty() ? others : keepAlives).values().iterator();
        if (!lane.hasNext()) {
            return null;
        }
        Arrival first = lane.next();
        lane.remove();
        return first;
    }

    boolean isEmpty() {
        return keepAlives.isEmpty() && others.isEmpty();
    }

    void remove(CallKey key) {
        keepAlives.remove(key);
        others.remove(key);
    }

    void clear() {
        keepAlives.clear();
        others.clear();
    }
}
