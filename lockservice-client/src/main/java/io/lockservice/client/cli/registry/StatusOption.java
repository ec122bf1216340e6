package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects instances by their status. */
final class StatusOption {
    static final String UP = "up";
    static final String ANY = "any";

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "up, down, draining or any; also shows statuses and reasons. Default: only what is up")
    private @Nullable String status;

    /** Without the option, the output has no statuses, because scripts may read it by columns. */
    boolean isGiven() {
        return status != null;
    }

    /** Returns the selected status, or throws a usage error. */
    String label() {
        String label = status == null ? UP : status.strip().toLowerCase(Locale.ROOT);
        if (!List.of(UP, "down", "draining", ANY).contains(label)) {
            throw CommandFailure.usage("--status must be up, down, draining or any, not '" + status + "'");
        }
        return label;
    }

    boolean selects(String label) {
        return label().equals(ANY) || label().equals(label);
    }

    /** Reads the service at {@code path}, with the instances that have the status {@code label}. */
    static JsonNode instances(Shell shell, LockServiceClient client, String path, String label)
            throws InterruptedException {
        try {
            return shell.ask(client, Operation.get(Paths.query(path, label.equals(UP) ? "" : "status=" + label)))
                    .json();
        } catch (LockServiceException refusal) {
            if (!Problems.isBadField(refusal, "status")) {
                throw refusal;
            }
            // In such a cell every instance is up.
            JsonNode all = shell.ask(client, Operation.get(path)).json();
            if (!label.equals(ANY) && all instanceof ObjectNode service) {
                service.putArray("instances");
            }
            return all;
        }
    }
}
