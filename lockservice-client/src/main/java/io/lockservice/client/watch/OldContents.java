package io.lockservice.client.watch;

import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.client.Problems;
import io.lockservice.client.calls.NodeApi;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the contents that a cell of version 7 does not send with its events. Confined to the loop. */
final class OldContents {
    private final Feed feed;
    private final List<WatchEvent> events;
    private final Iterator<Integer> wanted;
    private final Promise<Void> done = Promise.promise();

    private OldContents(Feed feed, List<WatchEvent> events, Iterator<Integer> wanted) {
        this.feed = feed;
        this.events = events;
        this.wanted = wanted;
    }

    /** Adds the content to the last write of each file in {@code events}, if the file still has that version. */
    static Future<Void> fill(Feed feed, List<WatchEvent> events) {
        Map<String, Integer> lastWrites = new LinkedHashMap<>();
        for (int i = 0; i < events.size(); i++) {
            WatchEvent event = events.get(i);
            Stat stat = event.stat();
            boolean writes = event.type() == Event.Type.NODE_CREATED || event.type() == Event.Type.CONTENT_CHANGED;
            if (writes && stat != null && stat.kind() == NodeKind.FILE) {
                lastWrites.put(event.name(), i);
            }
        }
        OldContents contents = new OldContents(feed, events, lastWrites.values().iterator());
        contents.readNext();
        return contents.done.future();
    }

    private void readNext() {
        if (!wanted.hasNext()) {
            done.complete();
            return;
        }
        int index = wanted.next();
        WatchEvent event = events.get(index);
        feed.read(NodeApi.getNode(event.name(), true)).future().onComplete((node, failure) -> {
            if (node != null && PendingTreeState.isSameVersion(node.stat(), Objects.requireNonNull(event.stat()))) {
                events.set(index, event.withContent(node.content()));
            }
            if (failure == null || Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)) {
                readNext();
            } else {
                done.fail(failure);
            }
        });
    }
}
