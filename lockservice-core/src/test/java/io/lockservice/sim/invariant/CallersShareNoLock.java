package io.lockservice.sim.invariant;

import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.request.ImplicitSession;
import io.lockservice.wire.Feature;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** All who ask for a lock in one implicit session have the same note. Sessions from before the feature are left out. */
public final class CallersShareNoLock implements ChosenLog.Reader {
    private final Set<String> sessions = new HashSet<>();
    private final Map<String, String> notes = new HashMap<>();

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        String opened = applied.opened();
        if (opened != null && ImplicitSession.is(opened) && state.level().has(Feature.COMPARED_CALLERS)) {
            sessions.add(opened);
        } else if (command instanceof Command.Client client
                && client.call().request() instanceof Request.Acquire acquire) {
            String session = client.call().session();
            String first =
                    session != null && sessions.contains(session) ? notes.putIfAbsent(session, acquire.note()) : null;
            Violation.unless(
                    first == null || first.equals(acquire.note()),
                    CallersShareNoLock.class,
                    "%s is in the session of another caller",
                    client.call());
        }
    }
}
