package io.lockservice.cell.read;

import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds one reply with what a session has: its locks, queue entries, ephemeral nodes and handles. Pages follow in this order. A cursor is the
 * digit of a list, and the key of the last entry in it.
 */
final class SessionContents {
    private static final char LOCKS = '0';
    private static final char WAITING = '1';
    private static final char EPHEMERALS = '2';
    private static final char HANDLES = '3';

    /** A name counts twice with its sequencer, and a character has up to three bytes. */
    private static final int MAX_BYTES_PER_CHAR = 6;

    private final State state;
    private final Reply.SessionSummary session;
    private final SessionResources resources;

    private int room;
    private long bytes;
    private String last = "";
    private @Nullable String next;

    SessionContents(State state, Reply.SessionSummary session) {
        this.state = state;
        this.session = session;
        this.resources = state.sessions().of(session.session());
    }

    /** All that the session has, or the refusal if that does not fit into a reply. */
    Reply whole() {
        long leastBytes = ReplySize.leastOfSession(
                resources.held().size() + state.handles().countOf(session.session()));
        for (Iterator<Name> owned = resources.ephemerals().iterator();
                owned.hasNext() && leastBytes <= ReplySize.MOST_BYTES; ) {
            leastBytes += owned.next().path().length();
        }
        if (leastBytes > ReplySize.MOST_BYTES) {
            return tooLarge(leastBytes);
        }
        Reply detail = detail(
                resources.held(),
                resources.waiting(),
                resources.ephemerals(),
                state.handles().of(session.session()),
                null);
        long size = ReplySize.of(detail);
        return size <= ReplySize.MOST_BYTES ? detail : tooLarge(size);
    }

    private static Reply tooLarge(long size) {
        return new Reply.Failed(ReplySize.tooLarge(
                "the locks, files and handles of the session",
                size,
                ReplySize.MOST_BYTES,
                "read them page by page with limit=1000"));
    }

    /** Leaves out what the caller may not see, so that the cursor does not name it either. */
    Reply page(int limit, String after, Predicate<Name> maySee) {
        room = limit;
        List<Name> locks = take(LOCKS, resources.held(), after, maySee);
        List<Name> waiting = take(WAITING, resources.waiting(), after, maySee);
        List<Name> ephemerals = take(EPHEMERALS, resources.ephemerals(), after, maySee);
        Collection<Handle> open = state.handles()
                .byDigits(session.session())
                .tailMap(keyIn(HANDLES, after), false)
                .values();
        List<Handle> handles = take(HANDLES, open, each -> each.id().checkDigits(), Handle::name, maySee);
        List<Integer> counts = List.of(
                resources.held().size(),
                resources.waiting().size(),
                resources.ephemerals().size(),
                state.handles().countOf(session.session()));
        return detail(locks, waiting, ephemerals, handles, new Reply.Part(counts, next));
    }

    private static String keyIn(char list, String cursor) {
        return !cursor.isEmpty() && cursor.charAt(0) == list ? cursor.substring(1) : "";
    }

    private List<Name> take(char list, NavigableSet<Name> names, String after, Predicate<Name> maySee) {
        if (!after.isEmpty() && after.charAt(0) > list) {
            return List.of();
        }
        String key = keyIn(list, after);
        return take(
                list, key.isEmpty() ? names : names.tailSet(new Name(key), false), Name::path, name -> name, maySee);
    }

    private <T> List<T> take(
            char list, Collection<T> all, Function<T, String> key, Function<T, Name> name, Predicate<Name> maySee) {
        List<T> taken = new ArrayList<>();
        for (Iterator<T> rest = all.iterator(); next == null && rest.hasNext(); ) {
            T each = rest.next();
            if (room == 0 || bytes >= ReplySize.PAGE_BYTES) {
                next = last;
            } else if (maySee.test(name.apply(each))) {
                taken.add(each);
                room--;
                bytes += (long) MAX_BYTES_PER_CHAR * name.apply(each).path().length();
                last = list + key.apply(each);
            }
        }
        return taken;
    }

    private Reply detail(
            Collection<Name> locks,
            Collection<Name> waiting,
            Collection<Name> ephemerals,
            List<Handle> handles,
            Reply.@Nullable Part part) {
        return new Reply.SessionDetail(
                session,
                locks.stream().map(name -> held(state, name, session.session())).toList(),
                waiting.stream().map(Name::path).toList(),
                ephemerals.stream().map(Name::path).toList(),
                handles.stream().map(Handle::view).toList(),
                part);
    }

    static Grant held(State state, Name name, String session) {
        Node node = state.namespace().at(name);
        return node.grant(Check.present(node.lock().holdOf(session), "an indexed hold exists"));
    }
}
