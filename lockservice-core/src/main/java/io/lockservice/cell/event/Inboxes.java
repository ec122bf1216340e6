package io.lockservice.cell.event;

import io.lockservice.api.codec.HandleFields;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The events that each living session has not acknowledged yet. They are sent with its keep-alives (Burrows, sections
 * 2.5 and 2.8). Replicated, so that a change of leader neither loses nor renumbers them.
 */
public final class Inboxes {
    /** Maximum number of unacknowledged events per session. If there are more, the oldest are replaced by a count. */
    public static final int KEPT = 1_000;

    /** Only looked up, and sorted where it is iterated. */
    private final Map<String, Inbox> inboxes = new HashMap<>();

    private long sum;

    /** The notice that was encoded last, for the next session that gets the same one. */
    private SessionEvent.@Nullable Notice last;

    private final WireWriter lastEncoded = new WireWriter();
    private final WireWriter encoded = new WireWriter();

    private record Kept(SessionEvent event, long hash) {}

    private static final class Inbox {
        /** Starts small, because every session has an inbox after a change of leader. */
        final ArrayDeque<Kept> events = new ArrayDeque<>(1);

        long lastSeq;
    }

    /**
     * The inbox of one session.
     *
     * @param session id of the session
     * @param lastSeq the last sequence number used
     * @param events the unacknowledged events, ascending
     */
    public record Copy(String session, long lastSeq, List<SessionEvent> events) {}

    /** Adds an event for a living session. */
    public void add(String session, SessionEvent.Notice notice) {
        Inbox inbox = inboxes.computeIfAbsent(session, any -> new Inbox());
        if (notice instanceof SessionEvent.LeaderChanged) {
            forgetEarlierLeaders(inbox);
        }
        numbered(session, inbox, inbox.lastSeq + 1);
        put(session, inbox, new SessionEvent(inbox.lastSeq, notice), false);
        if (inbox.events.size() > KEPT) {
            dropOldest(session, inbox);
        }
    }

    private void forgetEarlierLeaders(Inbox inbox) {
        inbox.events.removeIf(kept -> {
            boolean overtaken = kept.event().notice() instanceof SessionEvent.LeaderChanged;
            sum -= overtaken ? kept.hash() : 0;
            return overtaken;
        });
    }

    /** Replaces the oldest events with one that counts them and has the sequence number of the last of them. */
    private void dropOldest(String session, Inbox inbox) {
        long count = 0;
        long seq = 0;
        while (inbox.events.size() >= KEPT) {
            SessionEvent oldest = take(inbox);
            count += oldest.notice() instanceof SessionEvent.Dropped dropped ? dropped.count() : 1;
            seq = oldest.seq();
        }
        put(session, inbox, new SessionEvent(seq, new SessionEvent.Dropped(count)), true);
    }

    private SessionEvent take(Inbox inbox) {
        Kept oldest = inbox.events.removeFirst();
        sum -= oldest.hash();
        return oldest.event();
    }

    private void put(String session, Inbox inbox, SessionEvent event, boolean first) {
        Kept kept = new Kept(event, hash(session, event));
        sum += kept.hash();
        if (first) {
            inbox.events.addFirst(kept);
        } else {
            inbox.events.addLast(kept);
        }
    }

    private void numbered(String session, Inbox inbox, long lastSeq) {
        sum += hash(session, lastSeq) - (inbox.lastSeq == 0 ? 0 : hash(session, inbox.lastSeq));
        inbox.lastSeq = lastSeq;
    }

    /** The session has acknowledged its events up to {@code seq}. */
    public void acknowledge(String session, long seq) {
        Inbox inbox = inboxes.get(session);
        while (inbox != null
                && !inbox.events.isEmpty()
                && inbox.events.getFirst().event().seq() <= seq) {
            take(inbox);
        }
    }

    /** Removes the inbox of a session that has ended. */
    public void forget(String session) {
        Inbox gone = inboxes.remove(session);
        if (gone != null) {
            gone.events.forEach(kept -> sum -= kept.hash());
            sum -= hash(session, gone.lastSeq);
        }
    }

    /** The sequence number of the session's last event, or 0. */
    public long lastSeq(String session) {
        Inbox inbox = inboxes.get(session);
        return inbox == null ? 0 : inbox.lastSeq;
    }

    /** Up to {@code limit} unacknowledged events of a session after {@code seq}. */
    public List<SessionEvent> after(String session, long seq, int limit) {
        Inbox inbox = inboxes.get(session);
        if (inbox == null || inbox.events.isEmpty() || inbox.lastSeq <= seq) {
            return List.of();
        }
        List<SessionEvent> events = new ArrayList<>();
        for (Kept kept : inbox.events) {
            if (kept.event().seq() > seq) {
                events.add(kept.event());
            }
            if (events.size() == limit) {
                break;
            }
        }
        return Collections.unmodifiableList(events);
    }

    /** All inboxes, ordered by session. */
    public List<Copy> copy() {
        return inboxes.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(each -> new Copy(
                        each.getKey(),
                        each.getValue().lastSeq,
                        each.getValue().events.stream().map(Kept::event).toList()))
                .toList();
    }

    /** Restores the inbox of one session. */
    public void restore(Copy copy) {
        Inbox inbox = new Inbox();
        @Nullable Inbox before = inboxes.put(copy.session(), inbox);
        if (before == null) {
            numbered(copy.session(), inbox, copy.lastSeq());
            copy.events().forEach(event -> put(copy.session(), inbox, event, false));
        }
    }

    /** The sum of the hashes of all inboxes. */
    public long sum() {
        return sum;
    }

    /** {@link #sum}, recomputed from the events. */
    public long recomputedSum() {
        long recomputed = 0;
        for (Copy copy : copy()) {
            recomputed += hash(copy.session(), copy.lastSeq());
            for (SessionEvent event : copy.events()) {
                recomputed += hash(copy.session(), event);
            }
        }
        return recomputed;
    }

    private static long hash(String session, long lastSeq) {
        return new Hash64().add(session).add(lastSeq).value();
    }

    /** The hash of the session and of the event as {@link HandleFields#event} writes it. */
    private long hash(String session, SessionEvent event) {
        if (event.notice() != last) {
            lastEncoded.clear();
            HandleFields.notice(lastEncoded, event.notice());
            last = event.notice();
        }
        encoded.clear();
        return new Hash64()
                .add(session)
                .add(encoded.number(event.seq()).raw(lastEncoded))
                .value();
    }
}
