package io.lockservice.sim.invariant;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.request.ImplicitSession;
import java.util.HashSet;
import java.util.Set;

/** An implicit session ends in the command that takes its lock, and no two of them have one key. */
public final class ImplicitSessionsEnd implements ChosenLog.Reader {

    private final Set<String> living = new HashSet<>();
    private final Set<String> used = new HashSet<>();

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        applied.ended().forEach(living::remove);
        String opened = applied.opened();
        if (opened != null && ImplicitSession.is(opened)) {
            Violation.unless(
                    living.stream().noneMatch(other -> other.startsWith(ImplicitSession.prefixOf(opened))),
                    ImplicitSessionsEnd.class,
                    "%s has the key of another session",
                    opened);
            living.add(opened);
        }
        for (String session : living) {
            if (state.nodesOf(session).isEmpty()) {
                Violation.unless(
                        !used.contains(session), ImplicitSessionsEnd.class, "%s has outlasted its lock", session);
            } else {
                used.add(session);
            }
        }
    }
}
