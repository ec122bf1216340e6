package io.lockservice.client.observe;

import java.util.function.Consumer;

/**
 * The observers of a client. Thread-safe.
 *
 * @hidden
 */
public final class Observers {
    private final Listeners<ClientObserver> observers = new Listeners<>("an observer of the client");

    /** Adds an observer. */
    public void add(ClientObserver observer) {
        observers.add(observer);
    }

    /** Removes an observer. */
    public void remove(ClientObserver observer) {
        observers.remove(observer);
    }

    /** Returns whether there is no observer. */
    public boolean isEmpty() {
        return observers.isEmpty();
    }

    /** Calls {@code what} with each observer, on the caller's thread. */
    public void tell(Consumer<ClientObserver> what) {
        observers.tellAll(what);
    }
}
