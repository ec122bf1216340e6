package io.lockservice.api.history;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Turns a rollback plan into an ordinary transaction, so that permission checks, quotas, caches and watchers treat it like any other write.
 */
public final class Rollbacks {
    private Rollbacks() {}

    /**
     * Builds the first transaction of a rollback plan; a large rollback needs several. The transaction fails if a node that it writes or
     * deletes has changed since the plan was made.
     *
     * <p>Each deletion is preceded by a read of the node's stat, so that the reply contains the names of the deleted nodes. This matters if
     * a client retries the rollback: the original plan is gone by then, and only the stored reply shows what was deleted.
     */
    public static Request.Transaction transaction(Reply.RollbackPlan plan) {
        List<Request> operations = new ArrayList<>();
        for (RollbackStep step : plan.steps().subList(0, plan.inFirst())) {
            Condition condition = step.current() == null
                    ? new Condition(null, true, false)
                    : new Condition(List.of(step.current()), false, false);
            if (step.action() == RollbackStep.Action.DELETE) {
                operations.add(new Request.GetStat(step.name(), false));
                operations.add(new Request.DeleteNode(step.name(), false, condition));
            } else if (step.kind() == NodeKind.DIRECTORY) {
                operations.add(new Request.MakeDirectory(step.name(), false, true));
            } else {
                Content content = Objects.requireNonNull(step.content(), "the first transaction has its contents");
                operations.add(new Request.WriteFile(step.name(), content, condition, true, false));
            }
        }
        return new Request.Transaction(List.of(), operations, List.of());
    }
}
