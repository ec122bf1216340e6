package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.PercentText;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import java.util.Iterator;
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

    /** Reads a service, with the instances that have the status {@code label} and all the tags. */
    static JsonNode instances(Shell shell, LockServiceClient client, String service, String label, List<String> tags)
            throws InterruptedException {
        // An older cell takes only one tag, so the others are compared here.
        String path = Paths.query(
                ServiceFormats.path(service), tags.isEmpty() ? "" : "tag=" + PercentText.encode(tags.get(0)));
        JsonNode found = shell.await(
                read(client, Paths.query(path, shell.options().stale().isGiven() ? "consistency=stale" : ""), label));
        for (Iterator<JsonNode> each = found.path("instances").iterator(); each.hasNext(); ) {
            if (!each.next()
                    .path("tags")
                    .valueStream()
                    .map(JsonNode::asText)
                    .toList()
                    .containsAll(tags)) {
                each.remove();
            }
        }
        return found;
    }

    /** Reads the service at {@code path}, with the instances that have the status {@code label}. */
    static Future<JsonNode> read(LockServiceClient client, String path, String label) {
        return client.execute(Operation.get(Paths.query(path, label.equals(UP) ? "" : "status=" + label)))
                .map(Response::json)
                .recover(refusal -> {
                    if (!Problems.isBadField(refusal, "status")) {
                        return Future.failedFuture(refusal);
                    }
                    // In such a cell every instance is up.
                    return client.execute(Operation.get(path))
                            .map(Response::json)
                            .map(all -> {
                                if (!label.equals(ANY) && all instanceof ObjectNode service) {
                                    service.putArray("instances");
                                }
                                return all;
                            });
                });
    }

    /** Lists the services with instances of any status. */
    static ArrayNode services(Shell shell, LockServiceClient client) throws InterruptedException {
        try {
            return shell.pages(client, Paths.SERVICES + "?status=any", "services");
        } catch (LockServiceException refusal) {
            if (!Problems.isBadField(refusal, "status")) {
                throw refusal;
            }
            return shell.pages(client, Paths.SERVICES, "services");
        }
    }
}
