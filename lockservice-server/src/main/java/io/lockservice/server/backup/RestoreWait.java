package io.lockservice.server.backup;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.table.Session;
import io.lockservice.request.ImplicitSession;
import io.lockservice.request.SessionOrigin;
import io.lockservice.text.ControlCharacters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Tells the operator for how long clients of the old cell may rely on their locks, and who they are. A session without a lock counts too,
 * because it may have got one after the backup. No line has a session's id, with which a reader could act in that session.
 */
final class RestoreWait {
    private static final int MAX_NAMED = 10;
    private static final int MAX_CHARS = 200;

    private final StateMachine state;

    private record Ranked(Session session, long leaseMs, boolean hasNodes) {}

    /** {@code state} is that of the backup, before the restore has ended its sessions. */
    RestoreWait(StateMachine state) {
        this.state = state;
    }

    List<String> lines() {
        List<Session> longestFirst = state.sessions().stream()
                .filter(each -> !isOfInstance(each))
                .map(each -> new Ranked(
                        each, leaseMs(each), !state.nodesOf(each.id()).isEmpty()))
                .sorted(Comparator.comparingLong(Ranked::leaseMs)
                        .thenComparing(Ranked::hasNodes)
                        .reversed())
                .map(Ranked::session)
                .toList();
        List<String> lines = new ArrayList<>();
        if (longestFirst.isEmpty()) {
            lines.add("No session in the backup can hold a lock.");
        } else {
            lines.add(
                    "These clients have the longest leases in the backup. You need not wait for one whose work you have stopped:");
            longestFirst.stream().limit(MAX_NAMED).map(this::line).forEach(lines::add);
        }
        if (longestFirst.size() > MAX_NAMED) {
            lines.add("  " + leaseMs(longestFirst.get(MAX_NAMED)) + " ms or less: " + (longestFirst.size() - MAX_NAMED)
                    + " more");
        }
        lines.add(
                "A holder may be newer than the backup, so also wait for the longest lease with which your applications"
                        + " acquire locks.");
        lines.add(
                "The restore cancels all lock-delays. If your applications use them, add the longest, which is a minute at"
                        + " most.");
        return lines;
    }

    /** The cell refuses a lock to an implicit session that has an instance, and ends that session with its instance. */
    private boolean isOfInstance(Session session) {
        return ImplicitSession.is(session.id())
                && !state.nodesOf(session.id()).isEmpty()
                && held(session).isEmpty()
                && awaited(session).isEmpty();
    }

    /** A delayed close keeps the locks for its own time, which can be longer than the lease. */
    private static long leaseMs(Session session) {
        return session.isClosing() ? session.closeAfterMs() : session.leaseMs();
    }

    private String line(Session session) {
        SessionOrigin origin = SessionOrigin.in(session.metadata());
        String host = origin.host();
        String address = origin.address();
        return "  " + leaseMs(session) + " ms" + (session.isClosing() ? " (a delayed close): " : ": ")
                + (session.client().isEmpty() ? "a client" : "'" + shown(session.client()) + "'")
                + (session.principal().isEmpty() ? "" : " of " + shown(session.principal()))
                + (host == null ? "" : " on " + shown(host))
                + (address == null ? "" : " at " + shown(address))
                + " " + claim(session);
    }

    private String claim(Session session) {
        List<Name> held = held(session);
        if (!held.isEmpty()) {
            return "holds " + firstOf(held);
        }
        List<Name> awaited = awaited(session);
        if (!awaited.isEmpty()) {
            return "waits for " + firstOf(awaited);
        }
        // ZooKeeper's clients make their locks from ephemeral nodes.
        List<Name> owned = List.copyOf(state.nodesOf(session.id()));
        return owned.isEmpty() ? "may have taken a lock since" : "owns " + firstOf(owned);
    }

    private List<Name> held(Session session) {
        return state.nodesOf(session.id()).stream()
                .filter(name -> state.held(name, session.id()) != null)
                .toList();
    }

    private List<Name> awaited(Session session) {
        return state.nodesOf(session.id()).stream()
                .filter(name -> state.queued(name, session.id()) != null)
                .toList();
    }

    private static String firstOf(List<Name> names) {
        return shown(names.getFirst().toString()) + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more");
    }

    private static String shown(String text) {
        boolean isLong = text.codePointCount(0, text.length()) > MAX_CHARS;
        return ControlCharacters.escaped(
                isLong ? text.substring(0, text.offsetByCodePoints(0, MAX_CHARS)) + "..." : text);
    }
}
