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
 * @param revision of the version that comes back; 0 if none does
 * @param current the version that the node must still have; null for a node that is created
 * @param content what a file gets; null in a step that is only listed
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
        /** The node did not exist then, but stays: its lock is in use, or it has children that stay. */
        KEEP;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The same step for a list. */
    public RollbackStep withoutContent() {
        return new RollbackStep(name, action, kind, revision, current, null);
    }
}
