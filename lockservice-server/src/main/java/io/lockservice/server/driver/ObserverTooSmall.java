package io.lockservice.server.driver;

/** An observer has stopped before its heap ran out. The cell does not keep its state small enough for observers. */
public final class ObserverTooSmall extends RuntimeException {

    private static final long serialVersionUID = 1L;

    ObserverTooSmall() {
        super(
                "the state of the cell has outgrown the heap of this observer; start it with the same -Xmx as the voters");
    }
}
