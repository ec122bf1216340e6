package io.lockservice.server.checks;

import io.lockservice.api.Name;
import io.lockservice.replica.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Lets the other replicas check an instance that the leader cannot reach. Without them, a leader that is cut off from the instances
 * would mark all of them as down. Threading: the event loop of the checks.
 */
final class IndirectProbes {
    /** The time for the messages, on top of the check's timeout. */
    private static final long MESSAGES_MS = 1_000;

    private final Vertx vertx;
    private final BiConsumer<Integer, Message> send;
    private final Map<Long, Question> open = new HashMap<>();

    /** Begins above the numbers of earlier processes, whose replies may still arrive. */
    private long lastNumber = System.currentTimeMillis() * 1_000;

    private static final class Question {
        final Promise<ProbeResult> outcome = Promise.promise();
        final Set<Integer> silent;
        ProbeResult soFar;

        Question(List<Integer> asked, ProbeResult own) {
            silent = new HashSet<>(asked);
            soFar = own;
        }
    }

    IndirectProbes(Vertx vertx, BiConsumer<Integer, Message> send) {
        this.vertx = vertx;
        this.send = send;
    }

    /** The check passes if it passes at any of {@code peers}. It stays unreached if none of them replies. */
    Future<ProbeResult> ask(Name instance, ProbeResult own, List<Integer> peers, long timeoutMs) {
        long number = ++lastNumber;
        Question question = new Question(peers, own);
        open.put(number, question);
        long timer = vertx.setTimer(timeoutMs + MESSAGES_MS, late -> question.outcome.tryComplete(question.soFar));
        peers.forEach(peer -> send.accept(peer, new Message.CheckAgain(number, instance)));
        return question.outcome.future().andThen(over -> {
            open.remove(number);
            vertx.cancelTimer(timer);
        });
    }

    void received(int from, Message.CheckedAgain reply) {
        Question question = open.get(reply.number());
        if (question != null && question.silent.remove(from)) {
            question.soFar = reply.passed() ? ProbeResult.PASSED : ProbeResult.failed(question.soFar.reason());
            if (reply.passed() || question.silent.isEmpty()) {
                question.outcome.tryComplete(question.soFar);
            }
        }
    }
}
