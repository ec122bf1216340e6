package io.lockservice.client.sim;

import io.lockservice.api.ProblemCode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kind of fault.
 *
 * @param code the refusal of the cell; null for other kinds
 */
record Fault(Kind kind, @Nullable ProblemCode code) {
    /** Every kind, and every refusal that a replica can give to a correct call whatever the state is. */
    static final List<Fault> ALL = Stream.concat(
                    Arrays.stream(Kind.values())
                            .filter(kind -> kind != Kind.REFUSAL)
                            .map(Fault::new),
                    Refusals.CODES.stream().map(code -> new Fault(Kind.REFUSAL, code)))
            .toList();

    enum Kind {
        REFUSAL,
        /** A proxy answers with a page of its own, before or after it has passed on the request. */
        PROXY,
        LOST_REQUEST,
        LOST_ANSWER,
        BROKEN_CONNECTION,
        LATE_REQUEST,
        LATE_ANSWER,
        /** A proxy repeats a request later. */
        LATE_COPY,
        NO_CONNECTION,
        /** The cell stops, and starts again from its log. */
        OUTAGE,
        /** An operator takes a program off the ACL for a while. */
        DENIAL,
        FORCED_RELEASE,
        FORCED_SESSION_END,
        PAUSE,
        /** A pause during which the clock of the process stands still. */
        SUSPENSION,
        INTERRUPT,
        CANCEL,
        CLOSED_RECIPE,
        CLOSED_SESSION,
        CLOSED_CLIENT
    }

    Fault(Kind kind) {
        this(kind, null);
    }

    @Override
    public String toString() {
        return code == null ? kind.name() : code.label();
    }
}
