package io.lockservice.server.http.exchange;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.replica.CellId;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.transport.RequestTransport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The id of this replica's cell, in the headers of requests and replies. Confined to the server's event loop. */
public final class OwnCellId {
    private static final Pattern FORM = Pattern.compile("[0-9a-fA-F]{16}");

    private final ReplicaView replica;
    private CellId id = CellId.NONE;
    private @Nullable String text;

    public OwnCellId(ReplicaView replica) {
        this.replica = replica;
    }

    /** Null if the replica knows no id. */
    private @Nullable String text() {
        CellId now = replica.status().cellId();
        if (now.bits() != id.bits()) {
            id = now;
            text = now.isKnown() ? now.toString() : null;
        }
        return text;
    }

    void addToReply(RequestTransport transport) {
        String own = text();
        if (own != null) {
            transport.cellId(own);
        }
    }

    /** Throws the refusal of a request that names an id which this replica does not have. */
    public void check(RequestTransport transport) {
        String named = transport.headers().single(Header.CELL_ID);
        if (named == null) {
            return;
        }
        String own = text();
        if (named.equalsIgnoreCase(own)) {
            return;
        }
        if (!FORM.matcher(named).matches()) {
            throw Header.CELL_ID.refusal("the id of a cell has 16 hexadecimal digits; GET /v1/cell shows it");
        }
        if (own == null && !replica.status().ready()) {
            // The call must not wait for a leader, because that may be the leader of another cell.
            throw new ProblemException(
                    ProblemCode.NO_LEADER, "this replica does not know the id of its cell now; ask another one");
        }
        if (transport.own() != null) {
            // A proxy may lead the next connection to the right cell.
            transport.header("Connection", "close");
        }
        throw new ProblemException(
                ProblemCode.WRONG_CELL_ID,
                "the request is for the cell " + named + ", but this cell has "
                        + (own == null ? "no id yet" : "the id " + own) + "; check the address and the id");
    }
}
