package io.lockservice.client.engine;

import io.lockservice.CellException;
import io.lockservice.client.internal.ConnectionState;
import io.lockservice.client.internal.Retries;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the status 401 ends a call. This class must be used only on the client's event loop.
 *
 * <p>A 401 is final only after every replica has been tried, because replicas learn of a new token at different times.
 * A client that renews its token and was accepted before keeps retrying until the deadline, each time with its latest
 * token.
 */
final class AuthenticationRetry {
    private static final System.Logger LOG = System.getLogger(Attempts.class.getName());

    private final Retries retries;
    private final Rounds rounds;

    /** Whether the call repeats a write to learn its outcome. */
    private final boolean isRepetition;

    private @Nullable CellException rejection;

    /** The round that the first 401 has restarted. */
    private int round;

    AuthenticationRetry(Retries retries, Rounds rounds, boolean isRepetition) {
        this.retries = retries;
        this.rounds = rounds;
        this.isRepetition = isRepetition;
    }

    /** Returns the latest 401, or null if there was none or a replica has accepted the client since. */
    @Nullable
    CellException rejection() {
        return rejection;
    }

    /** Records the 401 of {@code attempt}. {@code open} has the call's other attempts that may still get a response. */
    void onRejected(Attempt attempt, CellException failure, List<Attempt> open) {
        if (rejection == null) {
            round = rounds.number();
            rounds.restart();
            open.forEach(each -> rounds.markTried(each.address));
        }
        rejection = failure;
        rounds.markTried(attempt.address);
        ConnectionState connection = retries.connection();
        connection.onAuthenticationFailed(failure);
        if (connection.wasAccepted()) {
            retries.report(LOG, attempt.address + " no longer accepts this client", failure, 1);
        }
    }

    /** Forgets the 401, because a replica has accepted the client or the call ends for another reason. */
    void reset() {
        rejection = null;
    }

    /** Returns whether any replica has not been tried since the first 401. */
    boolean hasUntriedReplica() {
        return rejection != null && rounds.number() == round && rounds.hasUntried();
    }

    /**
     * Returns whether the call must end with its 401. A write that is repeated to learn its outcome continues, because
     * its caller would otherwise retry without a pause.
     */
    boolean isFinal() {
        return rejection != null
                && !hasUntriedReplica()
                && !retries.connection().expectsToken()
                && !isRepetition;
    }
}
