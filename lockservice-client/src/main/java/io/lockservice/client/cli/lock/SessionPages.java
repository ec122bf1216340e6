package io.lockservice.client.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import java.util.List;

/** Reads a session with all that it has, in pages if that does not fit into one reply. */
final class SessionPages {
    private static final List<String> LISTS = List.of("locks", "waiting", "ephemerals", "handles");

    private SessionPages() {}

    /** Fails with content-too-large only in a cell of an earlier version. */
    static JsonNode read(Shell shell, LockServiceClient client, String session) throws InterruptedException {
        try {
            return shell.ask(client, Operation.get(Paths.session(session))).json();
        } catch (LockServiceException tooLarge) {
            if (!Problems.isCode(tooLarge, ProblemCode.CONTENT_TOO_LARGE)) {
                throw tooLarge;
            }
            try {
                return joined(shell, client, Paths.session(session) + "?limit=1000");
            } catch (LockServiceException refusal) {
                boolean isTooOld =
                        Problems.isBadField(refusal, "limit") || Problems.isCode(refusal, ProblemCode.REPLICA_TOO_OLD);
                throw isTooOld ? tooLarge : refusal;
            }
        }
    }

    private static JsonNode joined(Shell shell, LockServiceClient client, String path) throws InterruptedException {
        ObjectNode all = (ObjectNode) shell.ask(client, Operation.get(path)).json();
        for (JsonNode next = all.remove("next"); next != null; ) {
            JsonNode page = shell.ask(client, Operation.get(Paths.query(path, Paths.parameter("after", next.asText()))))
                    .json();
            LISTS.forEach(list -> page.path(list).forEach(all.withArrayProperty(list)::add));
            next = page.get("next");
        }
        return all;
    }
}
