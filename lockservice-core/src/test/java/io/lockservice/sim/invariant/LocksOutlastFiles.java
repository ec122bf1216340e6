package io.lockservice.sim.invariant;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.wire.Feature;
import java.util.List;

/** A command that only writes and deletes single nodes in the files view ends no hold and no wait at their names. */
public final class LocksOutlastFiles implements ChosenLog.Reader {
    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        if (!(command instanceof Command.Client client)
                || !client.call().filesView()
                || client.call().handle() != null
                || !state.level().has(Feature.LOCKS_OUTLAST_FILES)) {
            return;
        }
        Request request = client.call().request();
        List<Request> steps =
                request instanceof Request.Transaction all ? all.operations().toList() : List.of(request);
        if (!steps.stream()
                .allMatch(each -> each instanceof Request.WriteFile
                        || (each instanceof Request.DeleteNode delete && !delete.recursive()))) {
            return;
        }
        for (Request step : steps) {
            String name = ((Request.OfNode) step).name().path();
            Violation.unless(
                    applied.events().stream()
                                    .noneMatch(
                                            each -> each.type() == Event.Type.LOCK_RELEASED && name.equals(each.name()))
                            && applied.withdrawn().stream()
                                    .noneMatch(each -> name.equals(each.name())
                                            && each.problem().code() == ProblemCode.NO_SUCH_NODE),
                    LocksOutlastFiles.class,
                    "%s has taken the lock from a session",
                    request);
        }
    }
}
