package io.lockservice.server.http.resource.service;

import io.lockservice.api.Answer;
import io.lockservice.api.Condition;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.Stat;
import io.lockservice.check.Check;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.registry.LeaderMark;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.server.registry.ServiceView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/services/{service}/{instance}/leader}: gives an instance a tag for as long as the caller holds a lock. The request is a fenced
 * write of a {@link LeaderMark}, so the state checks the sequencer, the caller's permission and its quota.
 */
public record LeaderWrites(ServiceView view) {
    private static final String DEFAULT_TAG = "leader";
    private static final String SEQUENCER = "header:Lockservice-Sequencer";

    /** A second attempt is needed if this replica lags, and a third if a repetition of the request overtakes it. */
    private static final int MAX_ATTEMPTS = 3;

    public void advertise(Exchange exchange) {
        Name instance = InstanceNames.checked(
                Check.present(exchange.nameBelow(ServicesResource.DIRECTORY).parent(), "the path has an instance"));
        exchange.withJson(fields -> {
            String tag = Objects.requireNonNullElse(fields.text("tag", ServiceInstance.MAX_TAG_CHARS), DEFAULT_TAG);
            fields.finish();
            if (tag.isEmpty()) {
                throw Replies.badField("tag", "tag must not be empty; leave it out for the tag " + DEFAULT_TAG);
            }
            LeaderMark mark = new LeaderMark(tag, instance.leaf(), exclusiveSequencer(exchange));
            exchange.preconditions().refuse();
            exchange.ignoreIdempotencyKey();
            if (view.hasLeaderTags()) {
                write(exchange, instance, mark, 1);
            } else {
                InstanceWrites.whenCurrent(exchange, view, instance, _ -> {
                    requireFinishedUpgrade();
                    write(exchange, instance, mark, 1);
                });
            }
        });
    }

    private static Sequencer exclusiveSequencer(Exchange exchange) {
        Sequencer sequencer = exchange.fence();
        if (sequencer == null) {
            throw Replies.badField(
                    SEQUENCER,
                    "acquire the election's lock, and send its sequencer in the header Lockservice-Sequencer");
        } else if (sequencer.mode() != LockMode.EXCLUSIVE) {
            throw Replies.badField(
                    SEQUENCER, "a shared lock can have several holders; acquire the lock in exclusive mode");
        }
        return sequencer;
    }

    private void requireFinishedUpgrade() {
        if (!view.hasLeaderTags()) {
            throw new ProblemException(
                    ProblemCode.REPLICA_TOO_OLD,
                    "a leader can be advertised only after the cell's upgrade is finished; ask an operator to run `lockctl upgrade finish`");
        }
    }

    /**
     * Replaces the version of the mark that this replica knows, so that two elections cannot both get the tag. If another election has
     * the tag, the write has a condition that fails. A caller thus learns of that election only after the state has checked its permission.
     */
    private void write(Exchange exchange, Name instance, LeaderMark mark, int attempt) {
        Name file = mark.fileIn(InstanceNames.serviceOf(instance));
        Stat known = rival(file, mark) == null ? view.stat(file) : null;
        Condition condition = known == null
                ? new Condition(null, true, false)
                : new Condition(
                        List.of(new Condition.Version(known.instance(), known.contentGeneration())), false, false);
        exchange.attempt(new Request.WriteFile(file, mark.toContent(), condition, true, false), answer -> {
            if (!(answer.reply() instanceof Reply.Failed(Problem problem))) {
                reply(exchange, answer, instance, mark);
            } else if (problem.code() != ProblemCode.GENERATION_MISMATCH) {
                exchange.fail(answer, problem);
            } else {
                ServiceRead.once(exchange, view, InstanceNames.serviceOf(instance))
                        .current(Input.Called.LINEARIZABLE, _ -> {
                            requireNoRival(exchange, file, mark);
                            if (attempt == MAX_ATTEMPTS) {
                                throw new ProblemException(
                                        ProblemCode.OVERLOADED,
                                        "other requests keep changing '" + file + "'; try again");
                            }
                            write(exchange, instance, mark, attempt + 1);
                        });
            }
        });
    }

    /** Returns the lock of another election whose leader has the tag, or null if there is none. */
    private @Nullable Name rival(Name file, LeaderMark mark) {
        LeaderMark present = view.validLeaderMark(file);
        return present == null || present.lock().equals(mark.lock()) ? null : present.lock();
    }

    private void requireNoRival(Exchange exchange, Name file, LeaderMark mark) {
        Name rival = rival(file, mark);
        if (rival != null) {
            String lock =
                    view.mayRead(rival, exchange.caller().principal()) ? "the lock '" + rival + "'" : "another lock";
            throw new ProblemException(
                    ProblemCode.NODE_EXISTS,
                    "the holder of " + lock + " has the tag '" + mark.tag()
                            + "' in this service; use the same lock in all candidates, or choose another tag");
        }
    }

    private static void reply(Exchange exchange, Answer answer, Name instance, LeaderMark mark) {
        exchange.sendJson(200, answer, json -> {
            json.writeStringProperty(
                    "service", InstanceNames.serviceOf(instance).leaf());
            json.writeStringProperty("id", mark.id());
            json.writeStringProperty("tag", mark.tag());
        });
    }
}
