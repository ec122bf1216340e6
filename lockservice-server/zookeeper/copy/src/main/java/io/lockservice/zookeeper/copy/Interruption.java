package io.lockservice.zookeeper.copy;

/** The copy no longer knows the state of the target, for example after a lost connection. It has to read the trees again. */
final class Interruption extends RuntimeException {
    private static final long serialVersionUID = 1;

    Interruption(String reason) {
        super(reason);
    }
}
