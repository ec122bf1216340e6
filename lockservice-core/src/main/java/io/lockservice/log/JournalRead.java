package io.lockservice.log;

/**
 * A read of the journal for a lagging peer. It comes back with its result, because several reads may overlap.
 *
 * @param peer the lagging peer
 * @param fromSlot the first slot to read
 * @param throughSlot up to this slot the journal held the chosen values when the read began
 * @param maxBytes maximum size of the values, but at least one entry is read
 */
public record JournalRead(int peer, long fromSlot, long throughSlot, int maxBytes) {}
