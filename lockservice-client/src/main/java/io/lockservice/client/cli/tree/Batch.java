package io.lockservice.client.cli.tree;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.lockservice.text.Utf8;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes of an import that go into one request. Each has a guard, so that it fails if somebody else has changed its node since
 * the import has read it.
 */
final class Batch {
    /** The longest content in a transaction, in characters. */
    private static final int MOST_BASE64 = 1 << 20;

    /** The JSON around the guards and operations. */
    private static final int FRAME_BYTES = 32;

    private static final Set<ProblemCode> CONFLICTS = Set.of(
            ProblemCode.GENERATION_MISMATCH,
            ProblemCode.NO_SUCH_NODE,
            ProblemCode.NODE_EXISTS,
            ProblemCode.NOT_EMPTY,
            ProblemCode.NOT_A_FILE,
            ProblemCode.NOT_A_DIRECTORY);

    /** A change of the node {@code name}, which had the stat {@code before}, or did not exist. */
    record Step(String name, TreeChange change, @Nullable Stat before) {}

    private final List<Step> steps = new ArrayList<>();
    private final List<Step> guarded = new ArrayList<>();
    private final Set<String> touched = new HashSet<>();
    private long bytes = FRAME_BYTES;
    private boolean isPlainWrite;

    private Batch() {}

    /** Divides the steps among as few requests as possible, in their order. */
    static List<Batch> of(List<Step> steps, long maxBodyBytes) {
        List<Batch> batches = new ArrayList<>();
        for (Step step : steps) {
            if (batches.isEmpty() || !batches.get(batches.size() - 1).add(step, maxBodyBytes)) {
                Batch next = new Batch();
                if (!next.add(step, maxBodyBytes)) {
                    next.steps.add(step);
                    next.isPlainWrite = step.change().writesFile();
                    next.guarded.add(step);
                    next.bytes = maxBodyBytes;
                }
                batches.add(next);
            }
        }
        return batches;
    }

    /** Adds the step if it fits. */
    private boolean add(Step step, long maxBodyBytes) {
        boolean needsGuard = needsGuard(step);
        long base64 = step.change().writesFile() ? (step.change().entry().length() + 2) / 3 * 4 : 0;
        long more = base64 + length(operation(step, new byte[0])) + (needsGuard ? length(guard(step)) : 0);
        if (steps.size() + guarded.size() + (needsGuard ? 2 : 1) > Request.Transaction.MAX_PARTS
                || bytes + more > maxBodyBytes
                || base64 > MOST_BASE64) {
            return false;
        }
        steps.add(step);
        if (needsGuard) {
            guarded.add(step);
        }
        touched.add(step.name());
        bytes += more;
        return true;
    }

    /** Creating a directory fails by itself if the name is taken. So does this batch before it reaches a name that it has made free. */
    private boolean needsGuard(Step step) {
        return step.before() != null
                || !(step.change().entry().isDirectory()
                        || touched.contains(step.name())
                        || touched.contains(Tree.parent(step.name())));
    }

    private static int length(ObjectNode part) {
        return Utf8.length(part.toString()) + 1;
    }

    private static ObjectNode guard(Step step) {
        ObjectNode guard = JsonNodeFactory.instance.objectNode().put("name", step.name());
        Stat before = step.before();
        return before == null
                ? guard.put("exists", false)
                : guard.put("instance", before.instance()).put("contentGeneration", before.contentGeneration());
    }

    private static ObjectNode operation(Step step, byte[] content) {
        ObjectNode operation = JsonNodeFactory.instance.objectNode().put("name", step.name());
        return step.change().writesFile()
                ? operation
                        .put("op", "write")
                        .put("contentBase64", Base64.getEncoder().encodeToString(content))
                : operation.put("op", step.change().action() == TreeChange.Action.DELETE ? "delete" : "mkdir");
    }

    int size() {
        return steps.size();
    }

    /** Makes all changes or none, and returns the revision. */
    long send(TreeCalls cell, LocalDirectory source) throws InterruptedException {
        try {
            Response answer = isPlainWrite
                    ? cell.ask(plainWrite(steps.get(0), source))
                    : cell.transact(transaction(source), true);
            if (!isPlainWrite && !answer.json().path("succeeded").asBoolean()) {
                throw changedMeanwhile(cell);
            }
            return TreeCalls.revision(answer);
        } catch (LockServiceException refusal) {
            if (Problems.isCode(refusal, CONFLICTS) && !refusal.outcomeUnknown()) {
                throw changedMeanwhile(
                        steps.get(Math.max(0, TreeCalls.index(refusal))).name());
            }
            throw refusal;
        }
    }

    private ObjectNode transaction(LocalDirectory source) {
        ObjectNode transaction = JsonNodeFactory.instance.objectNode();
        transaction.putArray("guards").addAll(guarded.stream().map(Batch::guard).toList());
        transaction
                .putArray("then")
                .addAll(steps.stream()
                        .map(step -> operation(step, content(step, source)))
                        .toList());
        return transaction;
    }

    /** A file that is too large for a transaction still fits into a request of its own. */
    private static Operation plainWrite(Step step, LocalDirectory source) {
        Operation write = Operation.put(Paths.file(step.name())).withBody(Buffer.buffer(content(step, source)));
        Stat before = step.before();
        return before == null
                ? write.header("If-None-Match", "*")
                : write.header("If-Match", NodeJson.entityTag(before.instance(), before.contentGeneration()));
    }

    private static byte[] content(Step step, LocalDirectory source) {
        TreeChange change = step.change();
        return change.writesFile() ? source.read(change.from(), change.entry().length()) : new byte[0];
    }

    /** The cell does not say which guard has failed. */
    private CommandFailure changedMeanwhile(TreeCalls cell) throws InterruptedException {
        for (Step step : guarded) {
            Stat now = cell.find(step.name());
            Stat before = step.before();
            if (now == null ? before != null : before == null || !CellTree.isSameVersion(before, now)) {
                return changedMeanwhile(step.name());
            }
        }
        return changedMeanwhile("a file");
    }

    private static CommandFailure changedMeanwhile(String name) {
        return CommandFailure.refused(
                ProblemCode.GENERATION_MISMATCH.label(),
                "somebody else has changed " + name
                        + " or its directory meanwhile, and that change stays; see the differences with --dry-run");
    }
}
