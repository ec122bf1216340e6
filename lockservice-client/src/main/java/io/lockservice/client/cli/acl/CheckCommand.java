package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code lockctl acl check}: shows who has access to what, and warns of what an operator should change. */
@Command(
        name = "check",
        description =
                "Shows who has access to what, and which callers come without credentials. The exit status is 4 if"
                        + " there are warnings.")
public final class CheckCommand extends CellCommand {
    /** Not the status of a refusal, so that scripts can tell a cell with warnings from a check that failed. */
    private static final int WARNINGS = 4;

    public CheckCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        CellGuards guards = CellGuards.of(shell(), client).needed("check its ACLs");
        JsonNode first = shell().ask(client, Operation.get(Paths.ACL_CHECK)).json();
        JsonNode check = joined(first, AllReplicas.ask(shell(), guards.cell().path("replicas"), first));
        shell().print(check, () -> print(guards, check));
        return check.path("warnings").isEmpty() ? ExitStatus.DONE : WARNINGS;
    }

    private static JsonNode joined(JsonNode first, AllReplicas all) {
        ObjectNode joined = first.deepCopy();
        joined.remove(List.of("replica", "hashes"));
        ArrayNode callers = joined.putArray("withoutProof");
        Set<JsonNode> warnings = new LinkedHashSet<>();
        for (JsonNode check : all.checks()) {
            if (check.path("open").asBoolean()) {
                joined.put("open", true);
            }
            check.path("warnings").forEach(warnings::add);
            for (JsonNode caller : check.path("withoutProof")) {
                callers.addObject()
                        .put("replica", check.path("replica").asInt())
                        .setAll((ObjectNode) caller);
            }
        }
        ArrayNode listed = joined.putArray("warnings").addAll(warnings);
        all.missing()
                .forEach((id, why) -> listed.addObject()
                        .put("code", "replica-missing")
                        .put(
                                "text",
                                "the callers of replica " + id + " are unknown, because " + why
                                        + "; start it, or add its address to --cell"));
        for (String text : differences(all)) {
            listed.addObject().put("code", "replicas-differ").put("text", text);
        }
        return joined;
    }

    /** A replica that was down while credentials were revoked comes back with its old files, and still accepts them. */
    private static List<String> differences(AllReplicas all) {
        Map<String, Map<JsonNode, List<Integer>>> replicas = new TreeMap<>();
        for (JsonNode check : all.checks()) {
            for (Map.Entry<String, JsonNode> hash : check.path("hashes").properties()) {
                replicas.computeIfAbsent(hash.getKey(), key -> new LinkedHashMap<>())
                        .computeIfAbsent(hash.getValue(), value -> new ArrayList<>())
                        .add(check.path("replica").asInt());
            }
        }
        return replicas.entrySet().stream()
                .filter(key -> key.getValue().size() > 1)
                .map(key -> key.getKey() + " differs between the replicas "
                        + key.getValue().values().stream().map(List::toString).collect(Collectors.joining(" and "))
                        + ", so some accept a caller that others refuse; give all replicas the same")
                .toList();
    }

    private void print(CellGuards guards, JsonNode check) {
        printRights(guards, "NODE", check.path("nodes"));
        if (!check.path("complete").asBoolean()) {
            console().line("The cell has more nodes or ACLs than fit here; `lockctl acl show NAME` shows one.");
            console().line("");
        }
        printRights(guards, "RULE", check.path("rules"));
        printAcls(check.path("acls"));
        printCallers(check.path("withoutProof"));
        for (JsonNode warning : check.path("warnings")) {
            console()
                    .line(console().warning(warning.path("code").asText()) + ": "
                            + warning.path("text").asText());
        }
        if (check.path("warnings").isEmpty()) {
            console().line("no warnings");
        }
    }

    private void printRights(CellGuards guards, String title, JsonNode rows) {
        RightsTable table = new RightsTable(console(), guards, title);
        rows.forEach(row -> table.row(row.path("name").asText(), row));
        section(rows, table::print);
    }

    private void printAcls(JsonNode acls) {
        Table table = new Table(console(), "ACL", "LISTS");
        for (JsonNode acl : acls) {
            List<String> principals = new ArrayList<>();
            acl.path("principals").forEach(each -> principals.add(each.asText()));
            table.row(
                    acl.path("name").asText(),
                    acl.path("principals").isArray() ? AclFile.text(principals) : "(it has no file)");
        }
        section(acls, table::print);
    }

    private void printCallers(JsonNode callers) {
        Table table = new Table(console(), "WITHOUT CREDENTIALS", "REPLICA", "REQUESTS", "LAST", "USER AGENT");
        for (JsonNode caller : callers) {
            table.row(
                    caller.path("address").asText(),
                    caller.path("replica").asText(),
                    caller.path("requests").asText(),
                    Durations.text(caller.path("agoMs").asLong()) + " ago",
                    caller.path("userAgent").asText(""));
        }
        section(callers, table::print);
    }

    private void section(JsonNode rows, Runnable table) {
        if (!rows.isEmpty()) {
            table.run();
            console().line("");
        }
    }
}
