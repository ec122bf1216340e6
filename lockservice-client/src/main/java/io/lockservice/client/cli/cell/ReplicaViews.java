package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What each replica knows by itself, for a cell that cannot answer as a whole. */
final class ReplicaViews {
    private static final long ANSWER_MS = 3_000;

    private final Shell shell;

    /** The stale status of each replica that has answered, by its id. */
    private final Map<Integer, JsonNode> views = new TreeMap<>();

    /** The members that any of them names. */
    private final Map<Integer, Address> members = new TreeMap<>();

    private final Map<Address, String> failures = new LinkedHashMap<>();

    private ReplicaViews(Shell shell) {
        this.shell = shell;
    }

    /** Asks the given addresses, and then the members that these name. */
    static ReplicaViews ask(Shell shell) throws InterruptedException {
        ReplicaViews all = new ReplicaViews(shell);
        all.askEach(shell.addresses());
        all.askEach(all.members.entrySet().stream()
                .filter(each -> !all.views.containsKey(each.getKey()) && !all.failures.containsKey(each.getValue()))
                .map(Map.Entry::getValue)
                .filter(address -> address.isTrusted(shell.addresses()))
                .toList());
        return all;
    }

    private void askEach(List<Address> addresses) throws InterruptedException {
        Operation question = Operation.get(Paths.CELL + "?consistency=stale")
                .withinMs(Math.min(ANSWER_MS, shell.options().timeoutMs()))
                .onlyOnce();
        List<LockServiceClient> clients = new ArrayList<>();
        try {
            addresses.forEach(address -> clients.add(shell.connect(List.of(address))));
            List<Future<Response>> answers =
                    clients.stream().map(client -> client.execute(question)).toList();
            for (int i = 0; i < addresses.size(); i++) {
                take(addresses.get(i), answers.get(i));
            }
        } finally {
            clients.forEach(LockServiceClient::shutdown);
        }
    }

    private void take(Address asked, Future<Response> answer) throws InterruptedException {
        try {
            JsonNode view = shell.await(answer).json();
            views.put(view.path("replica").asInt(), view);
            for (JsonNode each : view.path("replicas")) {
                members.putIfAbsent(
                        each.path("id").asInt(),
                        new Address(
                                each.path("host").asText(), each.path("http").asInt(), asked.tls()));
            }
        } catch (LockServiceException failure) {
            Throwable cause = failure.getCause();
            failures.put(asked, cause == null ? ExitStatus.message(failure) : String.valueOf(cause.getMessage()));
        }
    }

    boolean isEmpty() {
        return views.isEmpty();
    }

    void print() {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        Table table =
                new Table(shell.console(), "ID", "ADDRESS", "ANSWERS", "ITS LEADER", "REVISION", "LAST HEARD FROM");
        members.forEach((id, address) -> {
            JsonNode view = views.get(id);
            ObjectNode entry = list.addObject().put("id", id).put("url", address.toString());
            if (view == null) {
                String why = failures.getOrDefault(address, "not asked");
                entry.put("failure", why);
                table.row(id.toString(), address.toString(), "no", "", "", why);
            } else {
                entry.set("status", view);
                table.row(
                        id.toString(),
                        address.toString(),
                        "yes",
                        view.path("leader").asText("none"),
                        view.path("revision").asText(),
                        heard(view));
            }
        });
        shell.print(Shell.listed("views", list), table::print);
    }

    private static String heard(JsonNode view) {
        List<String> peers = new ArrayList<>();
        for (JsonNode peer : view.path("replicas")) {
            JsonNode ms = peer.path("lastHeardMs");
            if (peer.path("id").asInt() != view.path("replica").asInt()) {
                peers.add(peer.path("id").asText() + ": "
                        + (ms.isNumber() ? Durations.text(ms.asLong()) + " ago" : "unknown"));
            }
        }
        return String.join(", ", peers);
    }

    /** What is wrong, and what to do. */
    String advice() {
        for (Map.Entry<Integer, Address> member : members.entrySet()) {
            JsonNode view = views.get(member.getKey());
            if (view != null && view.path("leader").asInt() == member.getKey()) {
                return "no leader answered in time, but replica " + member.getKey() + " says that it leads. Try --cell "
                        + member.getValue();
            }
        }
        List<String> silent = members.keySet().stream()
                .filter(id -> !views.containsKey(id))
                .map(id -> "replica " + id)
                .toList();
        return silent.isEmpty()
                ? "the cell has no leader, although all replicas answer. Check the network between them, and read their logs"
                : "the cell has no leader. Start or reconnect " + String.join(" and ", silent)
                        + "; until then, commands can read with --stale";
    }
}
