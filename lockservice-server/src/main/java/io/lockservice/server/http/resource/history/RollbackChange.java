package io.lockservice.server.http.resource.history;

import io.lockservice.api.NodeKind;
import io.lockservice.api.Reply;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.api.history.RollbackStep.Action;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/**
 * One entry in the reply to a rollback.
 *
 * @param revision of the version that comes back; 0 if the reply does not tell one
 */
record RollbackChange(String name, Action action, NodeKind kind, long revision) {
    /** A step as a dry run shows it. */
    static RollbackChange planned(RollbackStep step) {
        return new RollbackChange(step.name().path(), step.action(), step.kind(), step.revision());
    }

    /** What the transaction of a rollback has done. It reads each node that it deletes. */
    static List<RollbackChange> doneBy(Reply.Transacted transaction) {
        List<RollbackChange> changes = new ArrayList<>();
        for (Reply result : transaction.results()) {
            if (result instanceof Reply.Node node) {
                changes.add(new RollbackChange(
                        node.stat().name(), Action.DELETE, node.stat().kind(), 0));
            } else if (result instanceof Reply.Written written) {
                NodeKind kind = written.stat().kind();
                Action action = written.created() || kind == NodeKind.DIRECTORY ? Action.CREATE : Action.UPDATE;
                changes.add(new RollbackChange(written.stat().name(), action, kind, 0));
            }
        }
        return changes;
    }

    boolean is(RollbackStep step) {
        return action == step.action() && name.equals(step.name().path());
    }

    void fields(JsonGenerator json) {
        json.writeStringProperty("name", name);
        json.writeStringProperty("action", action.label());
        json.writeStringProperty("kind", kind.label());
        if (revision > 0) {
            json.writeNumberProperty("revision", revision);
        }
    }
}
