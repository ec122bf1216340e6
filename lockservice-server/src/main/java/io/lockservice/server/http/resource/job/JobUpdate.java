package io.lockservice.server.http.resource.job;

import io.lockservice.api.Answer;
import io.lockservice.api.Condition;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.server.http.exchange.Exchange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the record of a job, lets a rule decide, and stores the new record with compare-and-swap. After a conflict, the rule decides again.
 *
 * <p>Threading: the event loop of the request.
 */
final class JobUpdate {
    /** Only the current run and the next holder of the lock write a record, so conflicts are rare. */
    private static final int MAX_TRIES = 10;

    private final Exchange exchange;
    private final Name name;
    private final Function<@Nullable Job, Decision> rule;
    private int tries;

    /** {@code job} is the record to store, or null to leave the file as it is. {@code reply} runs afterwards. */
    record Decision(@Nullable Job job, Consumer<Answer> reply) {}

    /** {@code rule} gets null if the job has no record. It must make a repeated request harmless, because idempotency keys are ignored. */
    JobUpdate(Exchange exchange, Name name, Function<@Nullable Job, Decision> rule) {
        this.exchange = exchange;
        this.name = name;
        this.rule = rule;
        exchange.preconditions().refuse();
        exchange.useFilesView();
        exchange.ignoreIdempotencyKey();
    }

    static Problem notAJob(Name name) {
        return new Problem(
                ProblemCode.NOT_A_JOB,
                "'" + name
                        + "' exists, but is not the record of a job; give the job another name, or delete that node");
    }

    void run() {
        exchange.attempt(new Request.GetStat(name, true), answer -> {
            if (answer.reply() instanceof Reply.Node file) {
                decideOn(answer, file);
            } else if (problemOf(answer).code() == ProblemCode.NO_SUCH_NODE) {
                apply(answer, rule.apply(null), new Condition(null, true, false));
            } else {
                exchange.fail(answer, problemOf(answer));
            }
        });
    }

    private void decideOn(Answer answer, Reply.Node file) {
        Stat stat = file.stat();
        Job job = file.content() == null ? null : JobFormat.read(file.content());
        // A record in the ephemeral file of a session would disappear with that session.
        if (stat.kind() != NodeKind.FILE || stat.owner() != null || (job == null && stat.length() > 0)) {
            exchange.fail(answer, notAJob(name), null);
            return;
        }
        var version = new Condition.Version(stat.instance(), stat.contentGeneration());
        apply(answer, rule.apply(job), new Condition(List.of(version), false, false));
    }

    private void apply(Answer read, Decision decision, Condition unchanged) {
        if (decision.job() == null) {
            decision.reply().accept(read);
            return;
        }
        exchange.attempt(
                new Request.WriteFile(name, JobFormat.write(decision.job()), unchanged, true, false), answer -> {
                    if (!(answer.reply() instanceof Reply.Failed failed)) {
                        decision.reply().accept(answer);
                    } else if (!isConflict(failed.problem().code())) {
                        exchange.fail(answer, failed.problem());
                    } else if (++tries < MAX_TRIES) {
                        run();
                    } else {
                        String detail = "another client keeps writing '" + name + "'; try again later";
                        exchange.fail(answer, new Problem(ProblemCode.OVERLOADED, detail), null);
                    }
                });
    }

    private static boolean isConflict(ProblemCode code) {
        return code == ProblemCode.GENERATION_MISMATCH
                || code == ProblemCode.NODE_EXISTS
                || code == ProblemCode.NO_SUCH_NODE;
    }

    private static Problem problemOf(Answer answer) {
        return ((Reply.Failed) answer.reply()).problem();
    }
}
