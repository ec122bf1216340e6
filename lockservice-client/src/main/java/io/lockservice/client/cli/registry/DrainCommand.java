package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl drain}: takes an instance out of service, or puts it back. */
@Command(
        name = "drain",
        description = {
            "Takes an instance out of service: it keeps running, but callers no longer find it.",
            "This lasts until --undo, also if the instance registers again. The reason is shown with the instance."
        })
public final class DrainCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "the name of the service")
    private String service = "";

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "the id of the instance")
    private String id = "";

    @Option(names = "--undo", description = "puts the instance back into service")
    private boolean undo;

    @Mixin
    private final ReasonOption reason = new ReasonOption();

    public DrainCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        String path = Paths.instance(ServiceFormats.plain(service), ServiceFormats.plain(id)) + "/drain";
        Operation change = undo ? Operation.delete(path) : Operation.put(path).json(new JsonObject());
        try {
            shell().ask(client, reason.on(change));
        } catch (LockServiceException refusal) {
            throw explained(refusal);
        }
        JsonNode done = JsonNodeFactory.instance
                .objectNode()
                .put("service", service)
                .put("id", id)
                .put("drained", !undo);
        String text = service + "/" + id + (undo ? " is not drained any more" : " is drained until you add --undo");
        shell().print(done, () -> console().line(Console.plain(text)));
        return ExitStatus.DONE;
    }

    private RuntimeException explained(LockServiceException refusal) {
        if (Problems.isCode(refusal, ProblemCode.NO_SUCH_NODE)) {
            return CommandFailure.refused(
                    refusal.code(),
                    service + " has no instance " + id + "; see `lockctl services " + service + " --status any`");
        }
        if (Problems.isCode(refusal, ProblemCode.NOT_FOUND)) {
            return CommandFailure.refused(
                    refusal.code(), "this replica is too old to drain an instance; upgrade the cell");
        }
        return refusal;
    }
}
