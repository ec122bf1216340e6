package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl acl set}: sets the ACLs of a node. */
@Command(name = "set", description = "Sets the ACLs of a node. Rights that you do not name stay as they are.")
public final class SetCommand extends CellCommand {
    private static final int ATTEMPTS = 50;
    private static final Set<ProblemCode> NO_CHILDREN = Set.of(ProblemCode.NOT_A_DIRECTORY, ProblemCode.NO_SUCH_NODE);

    @Parameters(index = "0", paramLabel = "NAME", description = "a file or directory")
    private String name = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "also sets the nodes below it that have no rule; in one step if you name all three rights")
    private boolean recursive;

    @Mixin
    private final RightsOptions rights = new RightsOptions();

    @Mixin
    private final ReasonOption reason = new ReasonOption();

    public SetCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        String node = named(name);
        JsonObject named = rights.named();
        if (named.isEmpty()) {
            throw CommandFailure.usage("say what to set, with --all, --read, --write, --change or --no-acl");
        }
        CellGuards guards = CellGuards.of(shell(), client);
        if (named.stream().anyMatch(right -> String.valueOf(right.getValue()).contains(","))) {
            guards.strictAclsNeeded("name several ACLs for one right");
        }
        boolean isAtOnce = recursive && guards.hasStrictAcls() && namesAll(named);
        JsonNode acls = isAtOnce ? put(client, Paths.acl(node) + "?recursive=true", named) : set(client, node, named);
        if (recursive && !isAtOnce) {
            setBelow(client, node, named, guards.hasStrictAcls() ? rules(client) : List.of());
        }
        shell().print(acls, () -> {
            RightsTable table = new RightsTable(console(), guards, "NODE");
            table.row(node, acls);
            table.print();
        });
        rights.warnOfMissingFiles(shell(), client);
        return ExitStatus.DONE;
    }

    private static boolean namesAll(JsonObject named) {
        return named.size() == RightsOptions.RIGHTS.size();
    }

    private JsonNode put(LockServiceClient client, String path, JsonObject acls) throws InterruptedException {
        return shell().ask(client, reason.on(Operation.put(path).json(acls))).json();
    }

    /** The cell sets all three rights, so this reads those that stay. */
    private JsonNode set(LockServiceClient client, String node, JsonObject named) throws InterruptedException {
        String path = Paths.acl(node);
        if (namesAll(named)) {
            return put(client, path, named);
        }
        for (int attempt = 1; ; attempt++) {
            JsonNode now = shell().ask(client, Operation.get(path)).json();
            JsonObject acls =
                    named.copy().put("aclGeneration", now.path("aclGeneration").asLong());
            for (String right : RightsOptions.RIGHTS) {
                if (!named.containsKey(right)) {
                    acls.put(right, now.path(right).textValue());
                }
            }
            try {
                return put(client, path, acls);
            } catch (LockServiceException refusal) {
                if (attempt == ATTEMPTS || !Problems.isCode(refusal, ProblemCode.GENERATION_MISMATCH)) {
                    throw refusal;
                }
            }
        }
    }

    /**
     * Sets one node after the other, because the rights that stay may differ. A directory comes before its children, so that those
     * which are created meanwhile inherit the new ACLs. It spares the same nodes as the cell does in one step.
     */
    private void setBelow(LockServiceClient client, String node, JsonObject named, List<String> rules)
            throws InterruptedException {
        for (JsonNode child : children(client, node)) {
            String below = child.path("name").asText();
            JsonObject wanted = named.copy();
            if (AclFile.isAmong(below) && !AclFile.isAmong(node)) {
                wanted.remove(RightsOptions.WRITE);
                wanted.remove(RightsOptions.CHANGE);
            }
            if (wanted.isEmpty() || rules.stream().anyMatch(rule -> isFor(rule, below))) {
                continue;
            }
            try {
                set(client, below, wanted);
            } catch (LockServiceException refusal) {
                if (!Problems.isCode(refusal, ProblemCode.NO_SUCH_NODE)) {
                    console().note("stopped at " + below + "; the nodes before it have their new ACLs");
                    throw refusal;
                }
            }
            // Locks can be below a file too.
            if (child.path("kind").asText().equals("directory")
                    || child.path("childCount").asLong() > 0) {
                setBelow(client, below, wanted, rules);
            }
        }
    }

    private static boolean isFor(String rule, String child) {
        if (!rule.endsWith("*")) {
            return rule.equals(child);
        }
        String prefix = rule.substring(0, rule.length() - 1);
        return child.startsWith(prefix) && child.indexOf('/', prefix.length()) < 0;
    }

    /** Only operators see the rules. Others can change the nodes of a rule only if it lets them. */
    private List<String> rules(LockServiceClient client) throws InterruptedException {
        try {
            return shell().ask(client, Operation.get(Paths.ACL_RULES)).json().findValuesAsText("name");
        } catch (LockServiceException refusal) {
            if (Problems.isCode(refusal, ProblemCode.PERMISSION_DENIED)) {
                return List.of();
            }
            throw refusal;
        }
    }

    private Iterable<JsonNode> children(LockServiceClient client, String node) throws InterruptedException {
        try {
            return shell().pages(client, Paths.node(node) + "?children=true", "children");
        } catch (LockServiceException refusal) {
            if (Problems.isCode(refusal, NO_CHILDREN)) {
                return List.of();
            }
            throw refusal;
        }
    }
}
