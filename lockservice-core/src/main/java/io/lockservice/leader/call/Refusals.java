package io.lockservice.leader.call;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Calls that this leader refused without consulting the replicated state. A replica may have sent a call more than
 * once. A retry that arrives when there is capacity again must not be executed, because the client was told that nothing
 * was done. Only the newest refusals are kept. A leader ignores retries that were sent in another term.
 */
public final class Refusals {
    private static final int REMEMBERED = 50_000;

    /**
     * The maximum number of refusals that keep their full text. The texts about quotas and sizes name what was asked for, and
     * would otherwise take most of this table's heap.
     */
    private static final int WORDED = 1_000;

    private static final Problem EARLIER =
            new Problem(ProblemCode.OVERLOADED, "this request was rejected earlier; nothing was done, try again");

    private final ArrayDeque<CallKey> worded = new ArrayDeque<>();

    private final Map<CallKey, Problem> refused = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<CallKey, Problem> eldest) {
            return size() > REMEMBERED;
        }
    };

    public void put(CallKey key, Problem problem) {
        refused.put(key, problem);
        if (!(problem.extras() instanceof Problem.None)) {
            worded.add(key);
            if (worded.size() > WORDED) {
                refused.replace(worded.remove(), EARLIER);
            }
        }
    }

    /** Why the call was refused, or null if it was not. */
    @Nullable
    public Problem find(CallKey key) {
        return refused.isEmpty() ? null : refused.get(key);
    }
}
