package io.lockservice.client.cli.tree;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads a tree as it was at one revision, while others write.
 *
 * <p>The pages of a tree have different revisions. So a round picks a later revision, learns from the events up to there which version
 * each changed file had then, and reads those files. The cell keeps no old contents, so the round fails if such a file has changed once
 * more. The next rounds read these busy files together in a transaction, and pick the revision of that transaction.
 */
final class ConsistentTreeRead {
    private static final int MOST_STARTS = 3;
    private static final int MOST_ROUNDS = 100;
    private static final int MOST_READS = Request.Transaction.MAX_PARTS;
    private static final long CATCH_UP_MS = 20;

    /** A chunk of a large deletion has more nodes than this. */
    private static final int FEW_DELETIONS = 100;

    private static final String DELETED = "node-deleted";
    private static final Set<String> OF_NODES = Set.of("node-created", "content-changed", DELETED, "acl-changed");

    private final TreeCalls cell;
    private final CellTree tree;
    private final Progress progress;
    private final Set<String> busy = new LinkedHashSet<>();

    ConsistentTreeRead(TreeCalls cell, CellTree tree, Progress progress) {
        this.cell = cell;
        this.tree = tree;
        this.progress = progress;
    }

    /** Fills the tree, and returns the revision of its state. */
    long read() throws InterruptedException {
        for (int start = 1; start <= MOST_STARTS; start++) {
            CellTree.Revisions pages = tree.read(cell, progress);
            try {
                return pages.first() == pages.last() ? pages.last() : settle(pages.first());
            } catch (LockServiceException failure) {
                if (!Problems.isCode(failure, ProblemCode.COMPACTED)) {
                    throw failure;
                }
            }
        }
        throw tooBusy();
    }

    private long settle(long firstRevision) throws InterruptedException {
        long since = firstRevision;
        for (int round = 1; round <= MOST_ROUNDS; round++) {
            progress.at("reading what has changed meanwhile", "round " + round);
            // A read of the tree waits until a large deletion in it is complete. A transaction does not.
            long whole =
                    TreeCalls.revision(cell.ask(Operation.get(Paths.node(tree.top()) + "?descendants=true&limit=1")));
            if (whole < since) {
                throw CommandFailure.refused("not-copied", "the cell was created again meanwhile; try again");
            }
            long revision = Math.max(whole, readTogether(List.copyOf(busy)));
            Map<String, JsonNode> changed = changes(since, revision);
            long deleted =
                    changed.values().stream().filter(stat -> !stat.isObject()).count();
            if (catchUp(changed) && (revision == whole || deleted <= FEW_DELETIONS)) {
                return revision;
            }
            since = revision;
        }
        throw tooBusy();
    }

    /** The stat at {@code revision} of each node that has changed after {@code since}. That of a deleted node is no object. */
    private Map<String, JsonNode> changes(long since, long revision) throws InterruptedException {
        Map<String, JsonNode> changed = new HashMap<>();
        String events = Paths.query(Paths.EVENTS, Paths.parameter("name", tree.top()), "recursive=true");
        long waitedMs = 0;
        for (long reached = since; reached < revision; ) {
            // The replica that is asked may not have applied the revision yet.
            long waitMs = Math.min(waitedMs, CATCH_UP_MS);
            JsonNode page = cell.ask(Operation.get(events + "&since=" + reached + "&waitMs=" + waitMs))
                    .json();
            for (JsonNode event : page.path("events")) {
                if (event.path("revision").asLong() <= revision
                        && OF_NODES.contains(event.path("type").asText())) {
                    boolean isGone = event.path("type").asText().equals(DELETED);
                    changed.put(event.path("name").asText(), isGone ? MissingNode.getInstance() : event.path("stat"));
                }
            }
            waitedMs = page.path("revision").asLong() > reached ? 0 : waitedMs + CATCH_UP_MS;
            if (waitedMs > cell.shell().options().timeoutMs()) {
                throw CommandFailure.unreachable(
                        "the replica that answers is behind the others; try again, or name another one with --cell");
            }
            reached = Math.max(reached, page.path("revision").asLong());
        }
        return changed;
    }

    /** Applies the changes to the tree. Returns false if a file no longer had the wanted content. */
    private boolean catchUp(Map<String, JsonNode> changed) throws InterruptedException {
        List<Stat> wanted = new ArrayList<>();
        changed.forEach((name, json) -> {
            Stat stat = NodeJson.stat(json);
            if (stat == null) {
                tree.remove(name);
                busy.remove(name);
            } else if (!tree.needsContent(stat)) {
                tree.put(json, json);
            } else if (!tree.has(stat)) {
                wanted.add(stat);
            }
        });
        for (int from = 0; from < wanted.size(); from += MOST_READS) {
            readTogether(wanted.subList(from, Math.min(wanted.size(), from + MOST_READS)).stream()
                    .map(Stat::name)
                    .toList());
        }
        List<String> missed =
                wanted.stream().filter(stat -> !tree.has(stat)).map(Stat::name).toList();
        busy.addAll(missed);
        busy.stream().limit(Math.max(0, busy.size() - MOST_READS)).toList().forEach(busy::remove);
        return missed.isEmpty();
    }

    /** Reads nodes into the tree, in one transaction if they fit. Returns the last revision, or -1 if nothing was read. */
    private long readTogether(List<String> names) throws InterruptedException {
        List<String> left = new ArrayList<>(names);
        while (!left.isEmpty()) {
            ObjectNode transaction = JsonNodeFactory.instance.objectNode();
            ArrayNode reads = transaction.putArray("then");
            left.forEach(name -> reads.addObject().put("op", "read").put("name", name));
            try {
                Response answer = cell.transact(transaction, false);
                answer.json().path("results").forEach(result -> tree.put(result.path("stat"), result));
                return TreeCalls.revision(answer);
            } catch (LockServiceException refusal) {
                if (Problems.isCode(refusal, ProblemCode.CONTENT_TOO_LARGE) && left.size() > 1) {
                    int half = left.size() / 2;
                    return Math.max(readTogether(left.subList(0, half)), readTogether(left.subList(half, left.size())));
                } else if (!Problems.isCode(refusal, ProblemCode.NO_SUCH_NODE) || TreeCalls.index(refusal) < 0) {
                    throw refusal;
                }
                tree.remove(left.remove(TreeCalls.index(refusal)));
                // The revision that a round picks must not be older than anything in the tree.
                if (left.isEmpty()) {
                    return TreeCalls.revision(Objects.requireNonNull(refusal.response()));
                }
            }
        }
        return -1;
    }

    private CommandFailure tooBusy() {
        return CommandFailure.refused(
                "not-copied",
                "nothing was changed: " + tree.top() + " changes faster than it can be read"
                        + busy.stream()
                                .findFirst()
                                .map(name -> ", for example " + name)
                                .orElse("")
                        + "; leave out the busy files with --exclude, or try again later");
    }
}
