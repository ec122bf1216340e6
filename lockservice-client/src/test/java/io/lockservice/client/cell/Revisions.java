package io.lockservice.client.cell;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.local.LocalCell;
import java.nio.file.Files;

/** Moves the revision of a cell forward, or back to its beginning. */
public final class Revisions {
    private Revisions() {}

    /** Lets the revision grow by this much at least. */
    public static void grow(LockServiceClient client, int revisions) {
        for (int i = 0; i < revisions; i++) {
            result(client.execute(Operation.put("/v1/files/ls/local/grown")));
        }
    }

    /** Restarts the only replica without its data. The result is a new cell with the old name and address. */
    public static void beginAnew(LocalCell cell) throws Exception {
        cell.stop(1);
        Files.move(cell.data(1), cell.data(1).resolveSibling("lost"));
        cell.started();
    }
}
