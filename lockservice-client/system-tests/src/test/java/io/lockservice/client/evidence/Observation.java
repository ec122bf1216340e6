package io.lockservice.client.evidence;

import java.util.Set;

/**
 * A request for the instances, and its answer.
 *
 * @param view where the request was sent
 * @param sentNanos when the request was sent; the answer must not show an earlier state
 * @param answeredNanos when the answer arrived
 * @param outcome the kind of answer
 * @param instances the instances in the answer
 * @param ageMs the age that a copy reported; 0 for other views
 */
record Observation(
        View view, long sentNanos, long answeredNanos, Outcome outcome, Set<KnownInstance> instances, long ageMs) {
    /** The kinds of answers. */
    enum Outcome {
        /** A list of instances, which may be empty. */
        ANSWER,
        /** REFUSED in DNS, or an error of the cell. */
        REFUSED,
        /** No answer. */
        SILENCE
    }

    /**
     * Where a request was sent.
     *
     * @param kind the protocol, or a copy
     * @param replica the id of the replica; 0 for a copy
     */
    record View(Kind kind, int replica) {
        @Override
        public String toString() {
            return kind + (replica == 0 ? "" : " " + replica);
        }
    }

    /** How a request was sent. */
    enum Kind {
        /** {@code GET /v1/services/web}: linearizable. */
        HTTP,
        /** A DNS query for SRV records. */
        DNS,
        /** A lookup in the copy of a client. */
        COPY
    }
}
