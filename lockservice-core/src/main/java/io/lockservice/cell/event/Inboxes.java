package io.lockservice.cell.event;

import io.lockservice.api.codec.HandleFields;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events that each living session has not acknowledged yet. They are sent with its keep-alives (Burrows, sections
 * 2.5 and 2.8). Replicated, so that a change of leader neither loses nor renumbers them.
 */
public final class Inboxes implements Table {
    /** Maximum number of unacknowledged events per session. If there are more, the oldest are replaced by a count. */
    public static final int KEPT = 1_000;

    /** However short the heap is, an inbox may have this many events. */
    private static final int FEWEST = 4;

    private static final int INBOX_BYTES = 200;

    /** This size and the next decide which events the cell drops, so they must never change. */
    private static final int ENTRY_BYTES = 64;

    private static final int NOTICE_BYTES = 320;

    private final HeapLimit limit;

    /** Only looked up, and iterated where the order does not matter. */
    private final Map<String, Inbox> inboxes = new HashMap<>();

    /** The notices in the inboxes, each once: thousands of sessions may get the same one. Only looked up. */
    private final Map<SessionEvent.Notice, Shared> notices = new HashMap<>();

    /** The number of copies that were made. An inbox that is older than the last one must not change. */
    private long copies;

    private long entries;
    private long noticeBytes;
    private long sum;

    /** The notice that was added last, for the next session that gets the same one. */
    private @Nullable Shared last;

    /** The notice in {@link #lastEncoded}. */
    private SessionEvent.@Nullable Notice encodedNotice;

    private final WireWriter lastEncoded = new WireWriter();
    private final WireWriter encoded = new WireWriter();

    private record Kept(long seq, Shared shared, long hash) {
        SessionEvent event() {
            return new SessionEvent(seq, shared.notice);
        }
    }

    private static final class Shared {
        final SessionEvent.Notice notice;
        final long bytes;
        int uses;

        Shared(SessionEvent.Notice notice, int encodedBytes) {
            this.notice = notice;
            this.bytes = NOTICE_BYTES + 2L * encodedBytes;
        }
    }

    private static final class Inbox {
        final String session;

        /** The value of {@link Inboxes#copies} when this object was made. */
        final long madeAt;

        /** Starts small, because every session has an inbox after a change of leader. */
        ArrayDeque<Kept> events = new ArrayDeque<>(1);

        long lastSeq;

        Inbox(String session, long madeAt) {
            this.session = session;
            this.madeAt = madeAt;
        }

        Copy copy() {
            return new Copy(session, lastSeq, events.stream().map(Kept::event).toList());
        }

        /** A deque never gives back its array. */
        void shrink() {
            events = new ArrayDeque<>(events);
        }
    }

    /**
     * The inbox of one session.
     *
     * @param session id of the session
     * @param lastSeq the last sequence number used
     * @param events the unacknowledged events, ascending
     */
    public record Copy(String session, long lastSeq, List<SessionEvent> events) {}

    /** Empty inboxes that keep to their share of {@code limit}. */
    public Inboxes(HeapLimit limit) {
        this.limit = limit;
    }

    /** Adds an event for a living session. */
    public void add(String session, SessionEvent.Notice notice) {
        Inbox inbox = toChange(inboxes.computeIfAbsent(session, _ -> new Inbox(session, copies)));
        if (notice instanceof SessionEvent.LeaderChanged) {
            forgetEarlierLeaders(inbox);
        }
        numbered(session, inbox, inbox.lastSeq + 1);
        put(session, inbox, new SessionEvent(inbox.lastSeq, notice), false);
        if (inbox.events.size() > KEPT) {
            dropOldest(session, inbox, KEPT);
        }
        trim();
    }

    /** The inbox itself or, if a copy may still read that, an equal one that takes its place. */
    private Inbox toChange(Inbox inbox) {
        if (inbox.madeAt == copies) {
            return inbox;
        }
        Inbox next = new Inbox(inbox.session, copies);
        next.events.addAll(inbox.events);
        next.lastSeq = inbox.lastSeq;
        inboxes.replace(inbox.session, next);
        return next;
    }

    /**
     * Shortens the longest inboxes if all together take more than their share of the heap. The longest inboxes belong to
     * sessions that do not acknowledge their events. One call makes room for many further events, because a call has to visit
     * every inbox.
     */
    public void trim() {
        long share = limit.shareBytes();
        if (eventBytes() <= share || entries <= 2L * FEWEST * inboxes.size()) {
            return;
        }
        int most = KEPT;
        while (most > FEWEST && eventBytes() > share / 4 * 3) {
            most = Math.max(FEWEST, most / 2);
            for (Inbox each : inboxes.values()) {
                if (each.events.size() > most) {
                    Inbox inbox = toChange(each);
                    dropOldest(inbox.session, inbox, most);
                    inbox.shrink();
                }
            }
        }
    }

    private long eventBytes() {
        return ENTRY_BYTES * entries + noticeBytes;
    }

    private void forgetEarlierLeaders(Inbox inbox) {
        inbox.events.removeIf(kept -> {
            boolean overtaken = kept.shared().notice instanceof SessionEvent.LeaderChanged;
            if (overtaken) {
                removed(kept);
            }
            return overtaken;
        });
    }

    /** Replaces the oldest events with one that counts them and has the sequence number of the last of them. */
    private void dropOldest(String session, Inbox inbox, int most) {
        long count = 0;
        long seq = 0;
        while (inbox.events.size() >= most) {
            SessionEvent oldest = take(inbox);
            count += oldest.notice() instanceof SessionEvent.Dropped dropped ? dropped.count() : 1;
            seq = oldest.seq();
        }
        put(session, inbox, new SessionEvent(seq, new SessionEvent.Dropped(count)), true);
    }

    private SessionEvent take(Inbox inbox) {
        Kept oldest = inbox.events.removeFirst();
        removed(oldest);
        return oldest.event();
    }

    private void removed(Kept kept) {
        sum -= kept.hash();
        entries--;
        Shared shared = kept.shared();
        shared.uses--;
        if (shared.uses == 0) {
            notices.remove(shared.notice);
            noticeBytes -= shared.bytes;
        }
    }

    private void put(String session, Inbox inbox, SessionEvent event, boolean first) {
        Shared shared = share(event.notice());
        Kept kept = new Kept(event.seq(), shared, hash(session, event));
        entries++;
        sum += kept.hash();
        if (first) {
            inbox.events.addFirst(kept);
        } else {
            inbox.events.addLast(kept);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Reuses the result for the same notice object.
    private Shared share(SessionEvent.Notice notice) {
        Shared shared = last != null && last.uses > 0 && last.notice == notice ? last : notices.get(notice);
        if (shared == null) {
            shared = new Shared(notice, encoded(notice).length());
            notices.put(notice, shared);
            noticeBytes += shared.bytes;
        }
        shared.uses++;
        last = shared;
        return shared;
    }

    private void numbered(String session, Inbox inbox, long lastSeq) {
        sum += hash(session, lastSeq) - (inbox.lastSeq == 0 ? 0 : hash(session, inbox.lastSeq));
        inbox.lastSeq = lastSeq;
    }

    /** The session has acknowledged its events up to {@code seq}. */
    public void acknowledge(String session, long seq) {
        Inbox known = inboxes.get(session);
        if (known == null) {
            return;
        }
        Inbox inbox = toChange(known);
        int before = inbox.events.size();
        while (!inbox.events.isEmpty() && inbox.events.getFirst().event().seq() <= seq) {
            take(inbox);
        }
        if (inbox.events.size() < before / 2) {
            inbox.shrink();
        }
    }

    /** Removes the inbox of a session that has ended. */
    public void forget(String session) {
        Inbox gone = inboxes.remove(session);
        if (gone != null) {
            gone.events.forEach(this::removed);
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
            if (kept.seq() > seq) {
                events.add(kept.event());
            }
            if (events.size() == limit) {
                break;
            }
        }
        return Collections.unmodifiableList(events);
    }

    /** All inboxes as they are now, in no order. This copies only references. Any thread may ask the result for the events. */
    public Supplier<List<Copy>> copy() {
        List<Inbox> all = new ArrayList<>(inboxes.values());
        copies++;
        return () -> all.stream().map(Inbox::copy).toList();
    }

    /** Restores the inbox of one session. */
    public void restore(Copy copy) {
        Inbox inbox = new Inbox(copy.session(), copies);
        @Nullable Inbox before = inboxes.put(copy.session(), inbox);
        if (before == null) {
            numbered(copy.session(), inbox, copy.lastSeq());
            copy.events().forEach(event -> put(copy.session(), inbox, event, false));
        }
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long heapBytes() {
        return (long) INBOX_BYTES * inboxes.size() + eventBytes();
    }

    @Override
    public long recomputedSum() {
        long recomputed = 0;
        for (Inbox inbox : inboxes.values()) {
            Copy copy = inbox.copy();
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
        WireWriter notice = encoded(event.notice());
        encoded.clear();
        return new Hash64()
                .add(session)
                .add(encoded.number(event.seq()).raw(notice))
                .value();
    }

    @SuppressWarnings("ReferenceEquality") // Reuses the result for the same notice object.
    private WireWriter encoded(SessionEvent.Notice notice) {
        if (notice != encodedNotice) {
            lastEncoded.clear();
            HandleFields.notice(lastEncoded, notice);
            encodedNotice = notice;
        }
        return lastEncoded;
    }
}
