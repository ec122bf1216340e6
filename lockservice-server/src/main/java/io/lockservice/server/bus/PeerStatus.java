package io.lockservice.server.bus;

/**
 * The status of a peer, with counters since the bus was opened.
 *
 * @param replicaId the peer
 * @param reachable false after a failed write, until a write succeeds and something is received again
 * @param heardMs how long ago something was last received from the peer, in milliseconds, -1 for never
 * @param pendingBytes size of the admitted messages that the connection has not accepted yet
 * @param sentEnvelopes envelopes passed to the bus
 * @param sentMessages messages in those envelopes
 * @param sentBytes size of those envelopes
 * @param failedEnvelopes sent envelopes that could not be written
 * @param droppedMessages messages that were never passed to the bus, because the window was full, a write had failed,
 *     the peer was silent, or a retransmission replaced them
 * @param receivedEnvelopes accepted envelopes from the peer
 * @param receivedMessages messages in those envelopes
 * @param receivedBytes size of those envelopes
 * @param staleEnvelopes envelopes that were dropped because an older process of the peer sent them
 * @param lateEnvelopes envelopes that arrived twice, or after one that was sent later
 */
public record PeerStatus(
        int replicaId,
        boolean reachable,
        long heardMs,
        long pendingBytes,
        long sentEnvelopes,
        long sentMessages,
        long sentBytes,
        long failedEnvelopes,
        long droppedMessages,
        long receivedEnvelopes,
        long receivedMessages,
        long receivedBytes,
        long staleEnvelopes,
        long lateEnvelopes) {}
