package io.lockservice.client.testkit;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.server.EmbeddedCell;
import io.lockservice.server.FreePorts;
import io.lockservice.server.config.CellConfig;
import java.util.Iterator;
import java.util.List;

/** A cell of one replica whose data are gone with each restart, as in a container without a volume. */
public final class CellWithoutVolume implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private final CellConfig config;
    private TemporaryDirectory data = TemporaryDirectory.temporary();
    private EmbeddedCell cell;

    /** Starts it. */
    public CellWithoutVolume() {
        Iterator<Integer> ports = FreePorts.take(3).iterator();
        config = CellConfig.of(
                "test",
                List.of(new CellConfig.Member(1, LOOPBACK, LOOPBACK, ports.next(), ports.next(), ports.next())));
        cell = started();
    }

    private EmbeddedCell started() {
        EmbeddedCell starting =
                BoundedWaits.await(EmbeddedCell.start(config, data.directory(), failure -> {}), "starting the cell");
        BoundedWaits.until(
                () -> starting.replicas().get(0).status().ready() ? starting : null, "waiting until the cell is ready");
        return starting;
    }

    /** The URL of the cell, which never changes. */
    public String url() {
        return "http://" + LOOPBACK + ":" + config.replicas().get(0).http();
    }

    /** Has the cell's revision grow by this much at least. */
    public void grow(LockServiceClient client, int revisions) {
        for (int i = 0; i < revisions; i++) {
            BoundedWaits.await(client.execute(Operation.put("/v1/files/ls/local/grown")), "writing a file");
        }
    }

    /** Stops the cell, deletes its data, and starts it again. The result is a new cell with the old name and address. */
    public void beginAnew() {
        close();
        data = TemporaryDirectory.temporary();
        cell = started();
    }

    @Override
    public void close() {
        BoundedWaits.await(cell.stop(), "stopping the cell");
        data.delete();
    }
}
