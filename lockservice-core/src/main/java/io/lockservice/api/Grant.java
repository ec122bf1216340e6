package io.lockservice.api;

/**
 * A lock that was granted.
 *
 * @param name the lock's node
 * @param mode how it is held
 * @param session the session that holds it
 * @param sequencer proves the grant to others
 * @param token the fencing token, which is unique in the cell and grows with every grant
 * @param lockGeneration the node's lock generation, which grows whenever the free lock is acquired
 * @param instance the node's instance number, which distinguishes it from earlier nodes with the same name
 */
public record Grant(
        String name,
        LockMode mode,
        String session,
        Sequencer sequencer,
        long token,
        long lockGeneration,
        long instance) {}
