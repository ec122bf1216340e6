package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Answer;
import io.lockservice.api.LockMode;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.LockJson;
import io.lockservice.wire.Feature;
import java.util.List;
import java.util.function.Consumer;

/**
 * Carries out one forced release.
 *
 * <p>Until its upgrade is finished, a cell can only release all holders. This class then checks that the tokens name them all, and fences
 * that release with the sequencer of one. So the release cannot hit the next holder.
 */
record ForcedRelease(Exchange exchange, Request.ForceRelease request, LockJson.Origins origins) {
    static final int MAX_TOKENS = 100;

    void begin() {
        exchange.preconditions().refuse();
        if (request.tokens().isEmpty()) {
            exchange.command(request, this::reply);
            return;
        }
        read(new Request.GetCell(), Reply.CellState.class, cell -> {
            Reply.CellLevel level = cell.level();
            if (level != null && Feature.FORCED_TOKENS.isKnownTo(level.oldestVersion())) {
                exchange.command(request, this::reply);
            } else if (exchange.header("Lockservice-Sequencer") != null) {
                throw tooOld("it cannot check both tokens and a sequencer");
            } else {
                read(new Request.GetLock(request.name()), Reply.LockState.class, this::releaseIfAllAreNamed);
            }
        });
    }

    private void releaseIfAllAreNamed(Reply.LockState lock) {
        List<Reply.Holder> named = lock.holders().stream()
                .filter(each -> request.tokens().contains(each.token()))
                .toList();
        if (lock.delayRemainingMs() != 0) {
            throw tooOld("tokens cannot be used during a lock-delay");
        } else if (named.isEmpty()) {
            releaseNobody();
        } else if (named.size() < lock.holders().size()) {
            throw tooOld("the tokens must name all holders of a shared lock");
        } else {
            Reply.Holder oldest = named.get(0);
            read(
                    new Request.GetStat(request.name(), false),
                    Reply.Node.class,
                    node -> releaseAll(new Sequencer(
                            lock.name(),
                            oldest.mode(),
                            node.stat().instance(),
                            lock.lockGeneration(),
                            oldest.token())));
        }
    }

    /** Sends a release whose fence is never valid, because a retry must still get the outcome of its idempotency key. */
    private void releaseNobody() {
        releaseAll(new Sequencer(request.name().path(), LockMode.EXCLUSIVE, 0, 0, 0));
    }

    private void releaseAll(Sequencer fence) {
        exchange.fenceWith(fence);
        exchange.attempt(new Request.ForceRelease(request.name()), answer -> {
            if (answer.reply() instanceof Reply.Failed failed) {
                boolean hasEnded = failed.problem().code() == ProblemCode.SEQUENCER_INVALID;
                exchange.fail(answer, hasEnded ? Problem.tokensNotHeld(request.name()) : failed.problem());
            } else {
                reply(answer);
            }
        });
    }

    private <R extends Reply> void read(Request.Read what, Class<R> kind, Consumer<R> next) {
        exchange.attempt(what, answer -> {
            if (!(answer.reply() instanceof Reply.Failed failed)) {
                next.accept(kind.cast(answer.reply()));
            } else if (failed.problem().code() == ProblemCode.NO_SUCH_NODE) {
                releaseNobody();
            } else {
                exchange.fail(answer, failed.problem());
            }
        });
    }

    private void reply(Answer answer) {
        List<Reply.Holder> released = ((Reply.ForceReleased) answer.reply()).holders();
        exchange.sendJson(200, answer, json -> LockJson.holders(json, "released", released, origins));
    }

    private static ProblemException tooOld(String limit) {
        return new ProblemException(
                ProblemCode.REPLICA_TOO_OLD,
                "nothing was released: until the cell has finished its upgrade, " + limit
                        + "; run lockctl upgrade finish, or lockctl release --force without tokens");
    }
}
