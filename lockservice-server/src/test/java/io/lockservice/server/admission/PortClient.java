package io.lockservice.server.admission;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** One connection that makes the same few requests on any port. A path is that of a znode. Only {@link #outcome} reads. */
interface PortClient extends Closeable {
    /** The node that is the znode {@code /}. */
    String ROOT = "/ls/test/zookeeper";

    /** What a reply means, in any protocol. */
    enum Outcome {
        DONE,
        DENIED,
        INVALID,
        QUOTA,
        TRY_LATER;

        static Outcome ofHttp(int status, String body) {
            return switch (status) {
                case 200, 201, 204 -> DONE;
                case 403 -> DENIED;
                case 400, 413 -> INVALID;
                case 429 -> body.contains("quota-exceeded") ? QUOTA : TRY_LATER;
                case 503 -> TRY_LATER;
                default -> throw new AssertionError(status + " " + body);
            };
        }
    }

    PortClient read(String path) throws IOException;

    /** Asks for a node so many times, in the way that needs the most memory. */
    void readOften(String path, int times) throws IOException;

    /** Sends all of a write but its end. */
    void beginWrite(String path, int bytes) throws IOException;

    PortClient finishWrite() throws IOException;

    default PortClient write(String path, int bytes) throws IOException {
        beginWrite(path, bytes);
        return finishWrite();
    }

    /** Empties the nodes in one transaction. */
    PortClient writeAll(List<String> paths) throws IOException;

    /** Deletes the node in a transaction. */
    PortClient delete(String path) throws IOException;

    /** A watch that is accepted may have no reply. */
    PortClient watch(String path) throws IOException;

    /** Waits for the reply to the last request. */
    Outcome outcome() throws IOException;
}
