package io.lockservice.server.zookeeper;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.text.Utf8;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names of a node's children, read in several turns of the event loop if there are many. The events since the last turn correct what was
 * read before. So the complete list is that of one moment, however often the children change. It shares the texts of the names with the
 * state, because a copy of a long list would not fit into the heap.
 */
final class ChildListing {
    /** How many names one turn reads at most. */
    static final int AT_ONCE = 5_000;

    private static final int PAGE = 1_000;
    private static final Comparator<String> AS_IN_PAGES = Comparator.comparing(Name::new);

    private final ReplicaView replica;
    private final Name directory;

    /** The bytes of a name before its last component. */
    private final int prefixBytes;

    /** What the pages had, in their order, and what has changed in that part of the list since. */
    private final List<String> listed = new ArrayList<>();

    private final Set<String> added = new HashSet<>();
    private final Set<String> removed = new HashSet<>();
    private EventPosition seen;
    private long bytes;

    /** Where the next page begins. Null after the last one. */
    private @Nullable String after = "";

    ChildListing(ReplicaView replica, Name directory) {
        this.replica = replica;
        this.directory = directory;
        this.prefixBytes = Utf8.length(directory.path()) + 1;
        this.seen = EventPosition.after(replica.status().revision());
    }

    /**
     * Goes on, and returns whether the list is complete now.
     *
     * @param pages reads a page with the rights of the client
     */
    boolean advance(Function<Request.ListChildren, Reply.Children> pages) {
        if (!followEvents()) {
            return false;
        }
        // A page with fewer names has longer ones, and takes as long.
        for (int left = AT_ONCE; after != null && left > 0; left -= PAGE) {
            Reply.Children page = pages.apply(new Request.ListChildren(directory, PAGE, after));
            for (Stat child : page.children()) {
                listed.add(child.name());
                bytes += bytesOf(child.name());
            }
            after = page.next();
        }
        return after == null;
    }

    /** Returns whether the names read so far are those of now. */
    private boolean followEvents() {
        EventPosition now = EventPosition.after(replica.status().revision());
        if (seen.compareTo(now) >= 0) {
            return true;
        }
        if (!(replica.inspect(new Request.ReadEvents(directory, false, seen, AT_ONCE))
                instanceof Reply.EventPage page)) {
            // The cell no longer has these events.
            List.of(listed, added, removed).forEach(names -> names.clear());
            bytes = 0;
            after = "";
            seen = now;
            return true;
        }
        for (Event event : page.events()) {
            String name = event.name();
            boolean isCreated = event.type() == Event.Type.NODE_CREATED;
            if (name != null && (isCreated || event.type() == Event.Type.NODE_DELETED) && isRead(name)) {
                correct(name, isCreated);
            }
        }
        seen = page.end();
        return page.complete();
    }

    /** Whether this is a child that no further page will have. */
    private boolean isRead(String name) {
        return !name.equals(directory.path())
                && (after == null || new Name(name).compareTo(directory.child(after)) <= 0);
    }

    private void correct(String name, boolean exists) {
        boolean isListed = Collections.binarySearch(listed, name, AS_IN_PAGES) >= 0;
        Set<String> corrections = isListed ? removed : added;
        if (exists == isListed ? corrections.remove(name) : corrections.add(name)) {
            bytes += exists ? bytesOf(name) : -bytesOf(name);
        }
    }

    private int bytesOf(String name) {
        return Integer.BYTES + Utf8.length(name) - prefixBytes;
    }

    /** Whether all pages are read. */
    boolean isRead() {
        return after == null;
    }

    /** The length of the names in a reply. */
    long bytes() {
        return bytes;
    }

    /** Writes the complete list. It must not advance any more. */
    void write(FrameWriter out) {
        int start = directory.path().length() + 1;
        out.texts(
                listed.size() - removed.size() + added.size(),
                bytes,
                Stream.concat(listed.stream().filter(name -> !removed.contains(name)), added.stream())
                        .map(name -> name.substring(start))
                        .iterator());
    }
}
