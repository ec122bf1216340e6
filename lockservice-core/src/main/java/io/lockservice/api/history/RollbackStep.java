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
 * @param revision the revision of the version to restore; 0 if the step restores no version
 * @param current the node's expected version, for compare-and-swap; null if the step creates the node
 * @param content the content to write to a file. A large rollback takes several transactions, and this is null for steps beyond the first
 *     transaction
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

    /**
     * Returns a copy without the content. If a rollback takes several transactions, its plan includes content only for the steps of the
     * first transaction.
     */
    public RollbackStep withoutContent() {
        return new RollbackStep(name, action, kind, revision, current, null);
    }
}
