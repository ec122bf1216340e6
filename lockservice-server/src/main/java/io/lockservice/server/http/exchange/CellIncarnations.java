package io.lockservice.server.http.exchange;

import io.lockservice.api.Reply;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Identifies the data of a cell in replies about its history, by the incarnations of its replicas. If two replies have
 * no incarnation in common, the cell was rebuilt, and a client must not continue from its old position.
 */
public final class CellIncarnations {
    private static final String HEADER = "Lockservice-Data";

    private CellIncarnations() {}

    /** Adds the header, unless no incarnation is known yet, which happens just after the start of a replica. */
    public static void name(Exchange exchange, List<Reply.ReplicaState> replicas) {
        String data = replicas.stream()
                .filter(replica -> replica.incarnation() != 0)
                .map(replica -> HexFormat.of().toHexDigits(replica.incarnation()))
                .collect(Collectors.joining(","));
        if (!data.isEmpty()) {
            exchange.header(HEADER, data);
        }
    }
}
