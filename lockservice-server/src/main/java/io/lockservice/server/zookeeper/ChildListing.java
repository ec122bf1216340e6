package io.lockservice.server.zookeeper;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.driver.ReplicaView;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The names of a node's children, read in several turns of the event loop if there are many. The events since the last turn correct what was
 * read before. So the complete list is that of one moment, however often the children change.
 */
final class ChildListing {
    /** How many names one turn reads at most. */
    static final int AT_ONCE = 5_000;

    private static final int PAGE = 1_000;

    private final ReplicaView replica;
    private final Name directory;
    private final TreeSet<String> names = new TreeSet<>();
    private EventPosition seen;
    private long bytes;

    /** Where the next page begins. Null after the last one. */
    private @Nullable String after = "";

    ChildListing(ReplicaView replica, Name directory) {
        this.replica = replica;
        this.directory = directory;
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
        for (int left = AT_ONCE; after != null && left > 0; ) {
            Reply.Children page = pages.apply(new Request.ListChildren(directory, PAGE, after));
            for (Stat child : page.children()) {
                add(child.name());
            }
            left -= page.children().size();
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
            names.clear();
            bytes = 0;
            after = "";
            seen = now;
            return true;
        }
        for (Event event : page.events()) {
            String name = event.name();
            if (name == null || name.equals(directory.path())) {
                continue;
            }
            if (event.type() == Event.Type.NODE_CREATED) {
                add(name);
            } else if (event.type() == Event.Type.NODE_DELETED && names.remove(leaf(name))) {
                bytes -= bytesOf(leaf(name));
            }
        }
        seen = page.end();
        return page.complete();
    }

    private void add(String name) {
        String leaf = leaf(name);
        bytes += names.add(leaf) ? bytesOf(leaf) : 0;
    }

    private String leaf(String name) {
        return name.substring(directory.path().length() + 1);
    }

    private static int bytesOf(String leaf) {
        return Integer.BYTES + leaf.length();
    }

    /** Whether all pages are read. */
    boolean isRead() {
        return after == null;
    }

    Collection<String> names() {
        return names;
    }

    /** About the length of the names in a reply. */
    long bytes() {
        return bytes;
    }
}
