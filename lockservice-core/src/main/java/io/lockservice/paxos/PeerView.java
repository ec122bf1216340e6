package io.lockservice.paxos;

/**
 * What a replica knows about another one.
 *
 * @param reachable whether it responded recently
 * @param chosenSlot the end of its chosen prefix, -1 if unknown
 * @param lastHeardMs time since its last message in milliseconds, -1 if there was none
 * @param keepsUp whether it has on its disk what was chosen a moment ago. Only the leader knows
 */
public record PeerView(boolean reachable, long chosenSlot, long lastHeardMs, boolean keepsUp) {}
