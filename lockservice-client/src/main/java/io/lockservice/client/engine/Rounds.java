package io.lockservice.client.engine;

import io.lockservice.client.transport.Address;
import java.util.HashSet;
import java.util.Set;

/**
 * Chooses the replicas for the retries of one call, so that each replica is tried once in each round. This class must
 * be used only on the client's event loop.
 */
final class Rounds {
    private final Endpoints endpoints;
    private final Set<Address> tried = new HashSet<>();
    private int number;

    Rounds(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns the number of the current round. The first one has the number 0. */
    int number() {
        return number;
    }

    /** Returns the address for the next attempt, and starts a new round if necessary. */
    Address next() {
        if (!hasUntried()) {
            tried.clear();
            number++;
        }
        return endpoints.best(tried);
    }

    boolean hasUntried() {
        return endpoints.hasOtherThan(tried);
    }

    void markTried(Address address) {
        tried.add(address);
    }

    /** Starts the current round again. */
    void restart() {
        tried.clear();
    }
}
