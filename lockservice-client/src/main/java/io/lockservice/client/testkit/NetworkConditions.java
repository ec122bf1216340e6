package io.lockservice.client.testkit;

/**
 * The state of a simulated network.
 *
 * @param silent whether nothing gets through
 * @param delayMs the delay of all traffic in each direction, in milliseconds
 */
record NetworkConditions(boolean silent, long delayMs) {
    static final NetworkConditions GOOD = new NetworkConditions(false, 0);
}
