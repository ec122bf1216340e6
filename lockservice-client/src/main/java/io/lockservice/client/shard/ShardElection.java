package io.lockservice.client.shard;

import io.lockservice.client.Session;
import io.lockservice.client.election.Leadership;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * A member's candidacy for one shard.
 *
 * @hidden
 */
public interface ShardElection {
    /**
     * Starts candidacies.
     *
     * @hidden
     */
    interface Starter {
        /** Runs on the loop. {@code session} is that of the membership. */
        ShardElection start(int shard, String lock, Session session);
    }

    /** Completes when the work on the shard has stopped. */
    Future<Void> shutdown();

    /** The present ownership, if the full client runs the election. */
    default Optional<Leadership> leadership() {
        return Optional.empty();
    }
}
