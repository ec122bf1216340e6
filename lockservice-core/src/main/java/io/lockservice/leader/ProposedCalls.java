package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.ReadBytes.Written;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The writes that this leader has proposed and that are not applied yet. */
final class ProposedCalls {
    private final Map<CallKey, Proposed> calls = new HashMap<>();

    /** The nodes to which these calls write contents or attributes. */
    private final Map<Name, Coming> contents = new HashMap<>();

    private final Claims claims = new Claims();
    private long bytes;
    private long sessionLoad;

    /** The number of these calls that request a lock, by lock and session. */
    private final Map<AskedLock, Integer> askedLocks = new HashMap<>();

    /** A lock, and the session that asks for it. */
    record AskedLock(Name name, @Nullable String session) {}

    private record Proposed(Arrival arrival, long bytes, List<Demand> demands, boolean isAwaited) {}

    /** {@code longest} may be that of a write that is already applied. */
    private record Coming(int writes, int longest, long attributeBytes) {}

    /** Adds a call that takes {@code cost} bytes of heap until it is applied, or afterwards. */
    void add(CallKey key, Arrival arrival, long cost, List<Demand> demands) {
        remove(key);
        calls.put(key, new Proposed(arrival, cost, demands, true));
        claims.count(demands, 1);
        sessionLoad += SessionLoad.of(arrival.call().request());
        bytes += cost;
        countLock(arrival.call(), 1);
        countContents(arrival.call().request(), 1);
    }

    /** Removes and returns the call, or returns null if it is not here. */
    @Nullable
    Arrival remove(CallKey key) {
        Proposed removed = calls.remove(key);
        if (removed == null) {
            return null;
        }
        bytes -= removed.bytes();
        claims.count(removed.demands(), -1);
        sessionLoad -= SessionLoad.of(removed.arrival().call().request());
        countLock(removed.arrival().call(), -1);
        countContents(removed.arrival().call().request(), -1);
        return removed.arrival();
    }

    private void countContents(Request request, int change) {
        if (request instanceof Request.Transaction all) {
            all.operations().forEach(each -> countContents(each, change));
        } else if (request instanceof Request.WriteFile write) {
            count(write.name(), new Written(write.content().length(), 0), change);
        } else if (request instanceof Request.Edit edit) {
            count(edit.name(), Written.by(edit), change);
        } else if (request instanceof Request.Register register) {
            count(register.name(), new Written(register.content().length(), 0), change);
        } else if (request instanceof Request.OpenHandle open && open.create() != null) {
            count(open.name(), new Written(open.create().content().length(), 0), change);
        }
    }

    private void count(Name name, Written written, int change) {
        contents.merge(
                name,
                new Coming(change, written.content(), change * written.attributes()),
                (before, by) -> before.writes() + by.writes() == 0
                        ? null
                        : new Coming(
                                before.writes() + by.writes(),
                                Math.max(before.longest(), by.longest()),
                                before.attributeBytes() + by.attributeBytes()));
    }

    /** At least what the calls write to a node. */
    Written writtenTo(Name name) {
        Coming coming = contents.get(name);
        return coming == null ? Written.NOTHING : new Written(coming.longest(), coming.attributeBytes());
    }

    /** What the calls may add to the quotas. */
    Claims claims() {
        return claims;
    }

    /** The {@link SessionLoad} of the sessions that the calls open. */
    long sessionLoad() {
        return sessionLoad;
    }

    /** The sum of the costs of the calls. */
    long bytes() {
        return bytes;
    }

    /** Whether any of the calls asks for the same as {@code call}. Visits all of them. */
    boolean hasSameAs(ClientCall call) {
        return calls.values().stream()
                .map(each -> each.arrival().call())
                .anyMatch(other -> other.request().equals(call.request())
                        && (!(call.request() instanceof Request.Release)
                                || Objects.equals(other.session(), call.session())));
    }

    private void countLock(ClientCall call, int change) {
        if (call.request() instanceof Request.Acquire acquire) {
            askedLocks.merge(
                    new AskedLock(acquire.name(), call.session()),
                    change,
                    (before, by) -> before + by == 0 ? null : before + by);
        }
    }

    boolean contains(CallKey key) {
        return calls.containsKey(key);
    }

    /** Whether the call is here, and {@link #end} was not called for it. */
    boolean isAwaited(CallKey key) {
        Proposed call = calls.get(key);
        return call != null && call.isAwaited();
    }

    /** Ends the wait of that call at {@code nanos}. Returns false if the call is not here. */
    boolean end(CallKey key, long nanos) {
        return calls.computeIfPresent(
                        key,
                        (same, was) -> new Proposed(was.arrival().endingAt(nanos), was.bytes(), was.demands(), false))
                != null;
    }

    /** Whether any of the calls requests that lock for {@code session}. */
    boolean asksFor(Name name, String session) {
        return askedLocks.containsKey(new AskedLock(name, session));
    }

    void clear() {
        calls.clear();
        contents.clear();
        bytes = 0;
        claims.clear();
        sessionLoad = 0;
        askedLocks.clear();
    }
}
