package io.lockservice.cell.read;

import io.lockservice.api.LockMode;

/**
 * An entry in a lock's queue.
 *
 * @param ticket identifies the entry; never reused
 * @param position its position in the queue, from 1
 */
public record QueuePlace(long ticket, int position, LockMode mode) {}
