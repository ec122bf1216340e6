package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.TraceId;
import org.jspecify.annotations.Nullable;

/** Records who changed what matters to operators, and who was refused. Threading: any thread; never blocks. */
public interface Audit {
    /** The outcome of an action that took place. */
    String DONE = "done";

    /** The outcome of an action that went to a leader, if this replica has not learned what became of it. */
    String UNKNOWN = "unknown";

    /** Records nothing. */
    Audit NONE = (_, _, _, _, _) -> {};

    /**
     * Records a refusal, or an action that the replica does by itself.
     *
     * @param who the caller
     * @param from the network address of the caller
     * @param what the action
     * @param outcome {@code done}, or the code of the problem
     * @param trace the trace of the request, or null if it has none
     */
    void record(Identity who, String from, AuditDescription what, String outcome, @Nullable TraceId trace);

    /** Announces a call before the replica gets it. What it changes is recorded when that happens, whatever its client learns. */
    default Expected expect(Author author, ClientCall call) {
        return Expected.NOTHING;
    }

    /**
     * Who makes a request, and why.
     *
     * @param from the network address of the caller
     * @param reason in the caller's words. Empty if the caller gave none
     */
    record Author(
            Identity who,
            String from,
            String reason,
            @Nullable TraceId trace) {}

    /** A call that was announced. */
    interface Expected {
        /** A call of which nothing will be recorded. */
        Expected NOTHING = _ -> {};

        /** The call is over. {@code reply} is null if its client no longer waits. */
        void ended(@Nullable Reply reply);
    }
}
