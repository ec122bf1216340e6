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
     * Builds the first transaction of a rollback plan; a large rollback needs several. The transaction fails if any of its nodes has
     * changed since the plan was made.
     *
     * <p>The transaction reads the stat of each node before deleting it, so that its reply names the deleted nodes. A retried rollback
     * needs those names to report what was done: it gets the stored reply of the first attempt, but not that attempt's plan.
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
