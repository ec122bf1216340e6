package io.lockservice.server.http.resource.history;

import io.lockservice.api.Answer;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.api.history.Rollbacks;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One request to {@code /v1/rollback}: reads a plan, and sends its first transaction as the caller.
 *
 * <p>An earlier attempt with the same idempotency key may have been done. The plan is then another, or is refused because that attempt has
 * pushed out a version. So a request with a key always ends with a transaction, if need be an empty one, which gets the stored outcome. The
 * reply follows from that outcome.
 */
public final class RollbackResource {
    private static final int MAX_CURSOR_CHARS = 64;
    private static final Reply.RollbackPlan NO_PLAN = new Reply.RollbackPlan(List.of(), 0, 0, 0);

    /** What an operation of the transaction meets if somebody has changed its node since the plan. */
    private static final Set<ProblemCode> CONFLICTS = Set.of(
            ProblemCode.GENERATION_MISMATCH,
            ProblemCode.NO_SUCH_NODE,
            ProblemCode.NODE_EXISTS,
            ProblemCode.NOT_EMPTY,
            ProblemCode.NOT_A_FILE,
            ProblemCode.NOT_A_DIRECTORY);

    private static final Pattern QUOTED_NAME = Pattern.compile("'/ls/.*?'(?=[ ;,]|$)");

    private final Exchange exchange;
    private final Request.PlanRollback request;
    private final boolean inParts;

    /** The changes that the first plan has left for this part and the later ones. It only falls, so a rollback in parts ends. */
    private final int changesLeft;

    private final Answer planned;
    private final Reply.RollbackPlan plan;

    private RollbackResource(
            Exchange exchange, Request.PlanRollback request, boolean inParts, int changesLeft, Answer planned) {
        this.exchange = exchange;
        this.request = request;
        this.inParts = inParts;
        this.changesLeft = changesLeft;
        this.planned = planned;
        plan = planned.reply() instanceof Reply.RollbackPlan found ? found : NO_PLAN;
    }

    public static void rollBack(Exchange exchange) {
        Name name = exchange.name();
        exchange.preconditions().refuse();
        exchange.withRequiredJson(fields -> start(exchange, name, fields));
    }

    private static void start(Exchange exchange, Name name, JsonFields fields) {
        Moment to = Moments.of(fields);
        boolean dryRun = fields.flag("dryRun");
        Long unchangedSince = fields.optionalNumber("unchangedSince", 0, Long.MAX_VALUE);
        boolean inParts = fields.flag("inParts");
        String after = fields.text("after", MAX_CURSOR_CHARS);
        fields.finish();
        if (to == null) {
            throw Replies.badField("revision", "say where to go back to: give revision or time");
        } else if (after != null && (dryRun || !inParts)) {
            throw Replies.badField(
                    "after", "after continues a rollback in parts; give it with inParts, and without dryRun");
        }
        Cursor.Pair cursor = after == null ? null : Cursor.Pair.decode(after);
        Request.PlanRollback request = cursor == null
                ? new Request.PlanRollback(name, to, unchangedSince, false)
                : new Request.PlanRollback(name, to, cursor.revision(), true);
        int changesLeft = cursor == null ? Integer.MAX_VALUE : cursor.number();
        exchange.attempt(request, planned -> {
            RollbackResource rollback = new RollbackResource(exchange, request, inParts, changesLeft, planned);
            if (dryRun) {
                rollback.show();
            } else {
                rollback.run();
            }
        });
    }

    private void show() {
        if (planned.reply() instanceof Reply.Failed failed) {
            exchange.fail(planned, failed.problem());
        } else {
            List<RollbackChange> changes =
                    plan.steps().stream().map(RollbackChange::planned).toList();
            send(planned, changes, plan.changes(), plan.transactions(), planned.revision(), null);
        }
    }

    private void run() {
        Problem obstacle = obstacle();
        Request.Transaction transaction = Rollbacks.transaction(obstacle == null ? plan : NO_PLAN);
        if (!transaction.then().isEmpty()) {
            exchange.count(transaction);
        } else if (exchange.idempotencyKey() == null
                || (obstacle != null && obstacle.code().isUnanswered())) {
            // The caller's time is over, and that refusal leaves the outcome open anyway.
            didNothing(obstacle);
            return;
        }
        exchange.attempt(transaction, answer -> {
            if (answer.reply() instanceof Reply.Failed failed) {
                exchange.fail(answer, inPlainWords(failed.problem(), transaction));
            } else if (answer.reply() instanceof Reply.Transacted done
                    && !done.results().isEmpty()) {
                did(answer, done);
            } else {
                didNothing(obstacle);
            }
        });
    }

    /** Why the plan cannot be carried out, or null. */
    private @Nullable Problem obstacle() {
        if (planned.reply() instanceof Reply.Failed failed) {
            return failed.problem();
        } else if (plan.transactions() > 1 && !inParts) {
            return new Problem(
                    ProblemCode.CANNOT_ROLL_BACK,
                    "the rollback of '" + request.name() + "' has " + plan.changes() + " changes and needs "
                            + plan.transactions()
                            + " transactions, so it would not be atomic; do it in parts with inParts, or roll back less");
        }
        return plan.transactions() > 1 && changesLeft == 0 ? changedMeanwhile("'" + request.name() + "'") : null;
    }

    private void didNothing(@Nullable Problem obstacle) {
        if (obstacle == null) {
            send(planned, withKept(List.of()), 0, 0, planned.revision(), null);
        } else {
            exchange.fail(planned, obstacle);
        }
    }

    private void did(Answer answer, Reply.Transacted done) {
        List<RollbackChange> changes = RollbackChange.doneBy(done);
        boolean isPlanned = changes.size() == plan.inFirst()
                && IntStream.range(0, changes.size())
                        .allMatch(i -> changes.get(i).is(plan.steps().get(i)));
        // Any other outcome is that of an earlier attempt, and the plan is then of what that has left.
        boolean isLast = !inParts
                || (planned.reply() instanceof Reply.RollbackPlan && plan.transactions() == (isPlanned ? 1 : 0));
        int left = Math.max(0, Math.min(changesLeft, isPlanned ? plan.changes() : changesLeft) - changes.size());
        withRevision(answer, done, isPlanned, revision -> {
            // The later parts tell the writes of the earlier ones by their revisions.
            long base = Math.min(
                    Objects.requireNonNullElse(request.unchangedSince(), Long.MAX_VALUE),
                    Math.min(planned.revision(), revision - 1));
            Cursor.Pair next = isLast ? null : new Cursor.Pair(base, left);
            send(answer, isLast ? withKept(changes) : changes, changes.size(), 1, revision, next);
        });
    }

    /** Finds the revision of the write. The answer to a retry has a later one, and a deletion leaves its own only in the history. */
    private void withRevision(Answer answer, Reply.Transacted done, boolean isPlanned, LongConsumer next) {
        OptionalLong written = done.results().stream()
                .filter(result -> result instanceof Reply.Written it
                        && (it.created() || it.stat().kind() == NodeKind.FILE))
                .mapToLong(result -> ((Reply.Written) result).stat().modifiedRevision())
                .findFirst();
        if (written.isPresent() || isPlanned || !(done.results().getFirst() instanceof Reply.Node node)) {
            next.accept(written.orElse(answer.revision()));
            return;
        }
        Stat deleted = node.stat();
        Name name = new Name(deleted.name());
        exchange.attempt(new Request.ListVersions(name, false, Query.MAX_LIMIT, null), listed -> {
            List<FileVersion> versions = listed.reply() instanceof Reply.Versions page ? page.versions() : List.of();
            next.accept(versions.stream()
                    .filter(each -> each.name().equals(name) && each.change() == FileVersion.Change.DELETED)
                    .mapToLong(FileVersion::revision)
                    .filter(revision -> revision > deleted.modifiedRevision())
                    .min()
                    .orElse(answer.revision()));
        });
    }

    private List<RollbackChange> withKept(List<RollbackChange> changes) {
        List<RollbackChange> all = new ArrayList<>(changes);
        plan.steps().stream()
                .filter(step -> step.action() == RollbackStep.Action.KEEP)
                .forEach(step -> all.add(RollbackChange.planned(step)));
        return all;
    }

    /** The caller has not seen the transaction, so the number of an operation tells it nothing. */
    private static Problem inPlainWords(Problem problem, Request.Transaction transaction) {
        if (!(problem.extras() instanceof Problem.InOperation failed)) {
            return problem;
        }
        String detail = problem.detail().substring(problem.detail().indexOf(": ") + 2);
        // A stored refusal can be of another transaction, so only its words name the node.
        Matcher quoted = QUOTED_NAME.matcher(detail);
        if (CONFLICTS.contains(problem.code()) && quoted.find()) {
            return changedMeanwhile(quoted.group());
        } else if (problem.code().isBeforeLog()
                && transaction.then().get(failed.index()) instanceof Request.OfNode operation) {
            detail = "'" + operation.name() + "' cannot come back: " + detail;
        }
        return new Problem(problem.code(), detail, failed.extras());
    }

    private static Problem changedMeanwhile(String quotedName) {
        return new Problem(
                ProblemCode.GENERATION_MISMATCH,
                quotedName
                        + " was changed during the rollback, so this request did nothing; check its history, then try again");
    }

    private void send(
            Answer answer,
            List<RollbackChange> changes,
            int count,
            int transactions,
            long revision,
            Cursor.@Nullable Pair next) {
        exchange.sendJson(200, answer, json -> {
            JsonText.objects(json, "changes", changes, (out, change) -> change.fields(out));
            json.writeNumberProperty("count", count);
            json.writeNumberProperty("transactions", transactions);
            json.writeNumberProperty("revision", revision);
            json.writeStringProperty("next", next == null ? null : next.encode());
        });
    }
}
