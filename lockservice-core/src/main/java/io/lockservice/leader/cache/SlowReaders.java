package io.lockservice.leader.cache;

import io.lockservice.api.Name;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.step.DutyHost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Says for whose cache entry a write waits: to its caller, and to the operator. Without that, a reader that hangs looks like a lost leader. */
final class SlowReaders {
    /** A healthy reader acknowledges sooner, so its writers cost no message. */
    private static final long TELL_NANOS = 100_000_000;

    private static final long REPORT_NANOS = 1_000_000_000;

    private final DutyHost host;
    private final CacheReaders readers;
    /** For each write that waits, the session that its caller was last told about. */
    private final Map<CallKey, Told> told = new HashMap<>();
    /** The sessions that the operator was told about, since the last time that no write waited. */
    private final Set<String> reported = new HashSet<>();

    private record Told(String session, long waitedNanos) {}

    SlowReaders(DutyHost host, CacheReaders readers) {
        this.host = host;
        this.readers = readers;
    }

    /** Called again and again while a write to {@code name} waits for {@code session}. */
    void waits(RequestId requestId, Name name, String session, long waitedNanos) {
        Told last = told.get(CallKey.of(requestId));
        if (last == null || !last.session().equals(session)) {
            if (waitedNanos >= (last == null ? 0 : last.waitedNanos()) + TELL_NANOS) {
                told.put(CallKey.of(requestId), new Told(session, waitedNanos));
                host.delayed(requestId, readers.describe(session) + " to drop a cache entry");
            }
        } else if (waitedNanos - last.waitedNanos() >= REPORT_NANOS - TELL_NANOS && reported.add(session)) {
            // Only a long wait for one reader counts. A write may also wait long for thousands of healthy ones.
            host.reportSlowReader(name, readers.describe(session));
        }
    }

    /** Called when a write no longer waits. */
    void over(CallKey key) {
        told.remove(key);
    }

    /** Called when no write waits. */
    void clear() {
        told.clear();
        reported.clear();
    }
}
