package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.acl.CellGuards;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;

/** {@code lockctl status}: shows the leader, the replicas and how many more of them may fail. */
@Command(
        name = "status",
        description =
                "Shows the leader, which replicas answer, and how many more may fail. Without a leader, shows what each replica knows.")
public final class StatusCommand extends CellCommand {

    public StatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        JsonNode cell;
        try {
            cell = shell().ask(client, Operation.get(Paths.CELL)).json();
        } catch (NoLeaderException failure) {
            ReplicaViews views = ReplicaViews.ask(shell());
            if (views.isEmpty()) {
                throw Problems.isCode(failure, ProblemCode.NO_LEADER)
                        ? CommandFailure.noLeader(failure.detail())
                        : failure;
            }
            views.print();
            throw CommandFailure.noLeader(views.advice());
        }
        shell().print(cell, () -> {
            String tolerance = cell.path("faultTolerance").isNumber()
                    ? cell.path("faultTolerance").asText()
                    : "unknown; only the leader knows";
            line(
                    "cell",
                    cell.path("cell").asText() + ", version "
                            + cell.path("version").asText());
            line(
                    "leader",
                    cell.path("leader").isNumber()
                            ? "replica " + cell.path("leader").asText()
                            : "none");
            line("may fail", tolerance.equals("0") ? console().warning("no more") : tolerance + " more");
            line(
                    "state",
                    "revision " + cell.path("revision").asText() + ", epoch "
                            + cell.path("epoch").asText() + ", "
                            + cell.path("nodes").asText() + " nodes, "
                            + cell.path("locks").asText() + " locks, "
                            + cell.path("sessions").asText() + " sessions");
            // A cell of an earlier version reports no cluster version.
            if (cell.path("level").isNumber()) {
                line("level", cell.path("level").asText());
            }
            if (cell.path("heldBack").isTextual()) {
                line("held back", console().warning(cell.path("heldBack").asText()));
            }
            if (new CellGuards(cell).needsClosing()) {
                line(
                        "security",
                        console()
                                .warning("strict ACLs are off, so any principal may be able to change ACLs."
                                        + " Read `lockctl acl check`, then run `lockctl acl strict`"));
            }
            cell.path("replicas").findValues("refusal").stream()
                    .filter(JsonNode::isTextual)
                    .forEach(refusal -> line("refused", console().warning(refusal.asText())));
            for (JsonNode replica : cell.path("replicas")) {
                if (replica.path("diskLow").asBoolean()) {
                    line(
                            "disk",
                            console()
                                    .warning("nearly full at replica "
                                            + replica.path("id").asText()));
                }
            }
            int unchecked = cell.path("uncheckedInstances").asInt();
            if (unchecked > 0) {
                line(
                        "checks",
                        console()
                                .warning("no replica can check " + unchecked
                                        + (unchecked == 1 ? " instance" : " instances")
                                        + ", so a status may be wrong. `lockctl services SERVICE ID` says why"));
            }
            console().line("");
            Replicas.print(console(), cell.path("replicas"));
        });
        return ExitStatus.DONE;
    }

    private void line(String title, String text) {
        console().line("%-9s %s".formatted(title, console().colour() ? text : Console.plain(text)));
    }
}
