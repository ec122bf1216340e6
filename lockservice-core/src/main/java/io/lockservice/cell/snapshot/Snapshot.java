package io.lockservice.cell.snapshot;

import io.lockservice.api.NamedAcls;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.event.EventLog;
import io.lockservice.cell.event.Inboxes;
import io.lockservice.cell.event.PendingDeliveries;
import io.lockservice.cell.history.ClockDoubts.Doubt;
import io.lockservice.cell.history.DeletionChunks.Chunk;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.Horizons.Horizon;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.repeat.KeyOutcomes;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.cell.repeat.Waits;
import io.lockservice.cell.state.DedupTable;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Counters;
import io.lockservice.cell.table.EndedSessions;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Session;
import io.lockservice.check.Check;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * References to all records of the state at one moment; the records are immutable. The thread that owns the state copies
 * the nodes in steps, see {@link #advance}. Once the snapshot is complete, any thread may read it.
 */
public final class Snapshot implements StateSnapshot {
    private final Counters counters;
    private final ClusterVersion level;
    private final long newestKeyStoredAt;
    private final long digest;
    private final long heapLimitBytes;
    private final boolean closed;
    private final List<NamedAcls> rules;
    private final EventLog.Copy events;
    private final Session[] sessions;
    private final int chunkSize;
    private final List<EndedSessions.Ended> ended;
    private final List<PendingTrees.Tree> trees;
    private final List<PendingDeliveries.Delivery> pendingDeliveries;
    private final List<Handle> handles;
    private final List<Lock.Ended> endedHolds;
    private final Supplier<List<Inboxes.Copy>> inboxes;
    private final Namespace.Copy nodes;
    private boolean complete;
    private final List<Map.Entry<Long, Waits.Wait>> waits;
    private final List<RequestOutcomes.Known> requests;
    private final List<RequestOutcomes.Entry> outcomes;
    private final KeyOutcomes.Copy keys;
    private final @Nullable List<HistoryRule> historyRules;
    private final List<Chunk> chunks;
    private final List<Doubt> doubts;
    private final List<Horizon> horizons;
    private final List<PastVersion> versions;

    public Snapshot(State state, DedupTable dedup, EventLog.Copy events, Inboxes inboxes, long digest) {
        this.digest = digest;
        this.events = events;
        counters = state.counters();
        heapLimitBytes = state.heapLimit().bytes();
        closed = state.hasStrictAcls();
        rules = state.rules().all();
        level = state.level();
        newestKeyStoredAt = dedup.keys().newestStoredAt();
        sessions = state.sessions().all().toArray(new Session[0]);
        chunkSize = state.trees().chunkSize();
        ended = List.copyOf(state.sessions().ended().all());
        trees = List.copyOf(state.trees().all());
        pendingDeliveries = state.pendingDeliveries().all();
        handles = state.handles().all();
        endedHolds = state.endedHolds().all();
        this.inboxes = inboxes.copy();
        nodes = state.namespace().copy();
        waits = dedup.waits().entries();
        requests = dedup.requests().known();
        outcomes = dedup.requests().entries();
        keys = dedup.keys().copy();
        History history = state.history();
        historyRules = history.rules().hasBegun() ? history.rules().all() : null;
        chunks = history.chunks().all();
        doubts = history.doubts().all();
        horizons = history.horizons().all();
        versions = List.copyOf(history.versions().byAge().values());
    }

    /** Copies up to {@code most} more nodes. Returns whether the snapshot is complete. */
    public boolean advance(int most) {
        complete = complete || nodes.advance(most);
        return complete;
    }

    @Override
    public void forEach(BiConsumer<byte[], byte[]> sink) {
        StateRecords records = new StateRecords(sink);
        records.counters(counters, level, newestKeyStoredAt);
        Stream.concat(Arrays.stream(sessions), ended.stream().map(EndedSessions.Ended::session))
                .sorted(Comparator.comparing(Session::id))
                .forEach(records::session);
        Check.that(complete, "a snapshot is read once it is complete");
        nodes.nodes().forEach(records::node);
        waits.forEach(each -> records.wait(each.getKey(), each.getValue()));
        requests.forEach(records::requestId);
        outcomes.forEach(records::outcome);
        records.idempotencyKeys(keys.inOrder());
        records.events(events, level);
        handles.forEach(records::handle);
        inboxes.get().stream()
                .sorted(Comparator.comparing(Inboxes.Copy::session))
                .forEach(records::inbox);
        records.endedHolds(endedHolds);
        records.heapLimit(heapLimitBytes);
        records.aclRules(closed, rules);
        records.unfinished(chunkSize, ended, trees);
        records.pendingDeliveries(pendingDeliveries);
        records.neededVersion(level);
        records.history(historyRules, chunks, doubts, horizons, versions);
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public long revision() {
        return counters.revision();
    }

    @Override
    public long epoch() {
        return counters.epoch();
    }

    @Override
    public long heapLimitBytes() {
        return heapLimitBytes;
    }

    @Override
    public String toString() {
        return "Snapshot[revision " + counters.revision() + ", digest " + Long.toHexString(digest) + "]";
    }
}
