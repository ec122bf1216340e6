package io.lockservice.client.watch;

import io.lockservice.api.Content;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.client.calls.EventApi;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One event of the cell. Immutable. */
public final class WatchEvent {
    private final EventApi.Event sent;
    private final String watched;
    private final String cellId;
    private final Event.@Nullable Type type;
    private final @Nullable Content content;

    private WatchEvent(
            EventApi.Event sent, String watched, String cellId, Event.@Nullable Type type, @Nullable Content content) {
        this.sent = sent;
        this.watched = watched;
        this.cellId = cellId;
        this.type = type;
        this.content = content;
    }

    /** Null if only a newer cell has this type, unless the options ask for such events. */
    static @Nullable WatchEvent of(EventApi.Event sent, String watched, String cellId, WatchOptions options) {
        for (Event.Type type : Event.Type.values()) {
            if (type.label().equals(sent.type())) {
                return new WatchEvent(sent, watched, cellId, type, sent.content());
            }
        }
        return options.hasUnknownTypes ? new WatchEvent(sent, watched, cellId, null, null) : null;
    }

    WatchEvent with(@Nullable Content read) {
        return new WatchEvent(sent, watched, cellId, type, read);
    }

    /** The revision of the change. */
    public long revision() {
        return sent.revision();
    }

    /** The id of the cell; empty if it has none. Store it with the revision, for {@link WatchOptions#since(long, String)}. */
    public String cellId() {
        return cellId;
    }

    /** What has happened. */
    public Event.Type type() {
        return Objects.requireNonNull(type);
    }

    /** The node, with the cell's real name. Empty if a session has expired. To compare it, use {@link #nameAsWatched}. */
    public String name() {
        return sent.name();
    }

    /** {@link #name}, but with the cell's name as the watch was given it, such as {@code local}. A {@link TreeCache} has these names. */
    public String nameAsWatched() {
        return name().isEmpty() ? "" : PendingTreeState.spelledLike(watched, name());
    }

    /** The node as it was at the end of this revision. If it was gone by then: null, or the last stat of a node with a ledger. */
    public @Nullable Stat stat() {
        return sent.stat();
    }

    /**
     * What was written, if this event creates or writes a file. Events keep no old contents. So this is null if the file has been
     * written again or deleted since, and then a later event follows. Do not modify the bytes.
     */
    public @Nullable Content content() {
        return content;
    }

    /** {@link #content} as UTF-8 text. Check for null, which is common if a file is written often. */
    public @Nullable String text() {
        return content == null ? null : new String(content.bytes(), StandardCharsets.UTF_8);
    }

    /** The session that has got, lost or requested the lock, or that has expired. Otherwise empty. */
    public String session() {
        return sent.session();
    }

    /** The token of the grant, or 0. */
    public long token() {
        return sent.token();
    }

    /** Who has caused the event. Empty if the cell did. */
    public String principal() {
        return sent.principal();
    }

    /**
     * The event as the cell has sent it.
     *
     * @hidden
     */
    public EventApi.Event sent() {
        return sent;
    }

    @Override
    public String toString() {
        return sent.revision() + "-" + sent.index() + " " + sent.type() + " " + sent.name();
    }
}
