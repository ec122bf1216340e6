package io.lockservice.api.history;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a rollback does to one node.
 *
 * @param revision the revision of the version that is restored; 0 if none is
 * @param current the version that the node must still have; null for a node that is created
 * @param content the content to write to a file; null if the step is not in the plan's first transaction
 */
public record RollbackStep(
        Name name,
        Action action,
        NodeKind kind,
        long revision,
        Condition.@Nullable Version current,
        @Nullable Content content) {
    /** What happens to the node. */
    public enum Action {
        CREATE,
        UPDATE,
        DELETE,
        /**
         * The node did not exist at the target moment, but the rollback does not delete it: its lock is in use, or it has children that are
         * kept.
         */
        KEEP;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a copy without the content, for a step that a plan shows but does not execute in its first transaction. */
    public RollbackStep withoutContent() {
        return new RollbackStep(name, action, kind, revision, current, null);
    }
}
