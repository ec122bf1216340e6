package io.lockservice.zookeeper.copy;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Ends the command with a message and an exit status. */
final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** It is encoded early, because a full heap has no room for that. */
    private static final byte[] FULL_HEAP =
            "The heap is too small for these trees. Raise it, for example with JDK_JAVA_OPTIONS=-Xmx4g.\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private final int status;

    private Failure(String message, int status) {
        super(message);
        this.status = status;
    }

    static Failure of(String message) {
        return new Failure(message, 1);
    }

    static Failure usage(String message) {
        return new Failure(message, 2);
    }

    /** Returns an argument or a variable, unless Java has replaced bytes in it that the locale does not know. */
    static String checkDecoded(String text, String what) {
        if (text.contains("\uFFFD")) {
            throw usage(what + " has characters that the locale does not know. Set LC_ALL=C.UTF-8.");
        }
        return text;
    }

    static Failure obstacles(String message) {
        return new Failure(message, 3);
    }

    /** A thread of ZooKeeper's client only logs a full heap and drops the reply, so the copy would wait for ever. */
    static synchronized void haltIfHeapIsFull(@Nullable Throwable thrown) {
        if (thrown instanceof OutOfMemoryError) {
            System.err.write(FULL_HEAP, 0, FULL_HEAP.length);
            Runtime.getRuntime().halt(1);
        }
    }

    int status() {
        return status;
    }
}
