package io.lockservice.server.checks;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.replica.Message;
import io.lockservice.replica.Message.Finding;
import io.lockservice.replica.ReplicaStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Lets the other replicas check an instance from which the leader has no reply. Without them, a leader that is cut off from the instances
 * would mark all of them as down, and one that may not check them would leave them up. Threading: the event loop of the checks.
 */
final class IndirectProbes {
    /** The time for the messages and the lookup, on top of the check's timeout. */
    private static final long EXTRA_MS = 1_000 + Lookups.WAIT_MS;

    static final ProbeResult SILENT = new ProbeResult(Finding.LATE, "the other replicas lag or do not answer");

    private final Timeouts timeouts;
    private final BiConsumer<Integer, Message> send;
    private final Map<Long, Question> open = new HashMap<>();

    /** Begins above the numbers of earlier processes, whose replies may still arrive. */
    private long lastNumber = System.currentTimeMillis() * 1_000;

    private record Question(String target, Set<Integer> silent, List<ProbeResult> found, Promise<Void> over) {}

    IndirectProbes(Timeouts timeouts, BiConsumer<Integer, Message> send) {
        this.timeouts = timeouts;
        this.send = send;
    }

    /** Returns what {@link #decide} makes of {@code own} and the findings of the others. */
    Future<ProbeResult> ask(Name instance, String target, ProbeResult own, ReplicaStatus leader, long timeoutMs) {
        List<Reply.ReplicaState> peers = leader.cell().replicas().stream()
                .filter(each -> each.id() != leader.leader() && !each.observes())
                .toList();
        long number = ++lastNumber;
        Question question = new Question(target, new HashSet<>(), new ArrayList<>(List.of(own)), Promise.promise());
        peers.stream().filter(Reply.ReplicaState::reachable).forEach(each -> question.silent.add(each.id()));
        boolean asksAll = question.silent.size() == peers.size();
        if (question.silent.isEmpty()) {
            // A leader that has lost all other voters is probably cut off itself.
            boolean isCutOff = peers.stream().anyMatch(Reply.ReplicaState::votes);
            return Future.succeededFuture(decide(isCutOff ? List.of(own, SILENT) : List.of(own), asksAll));
        }
        open.put(number, question);
        timeouts.after(timeoutMs + EXTRA_MS, question.over.future(), question.over::tryComplete);
        question.silent.forEach(peer -> send.accept(peer, new Message.CheckAgain(number, instance)));
        return question.over.future().map(_ -> {
            open.remove(number);
            question.silent.forEach(_ -> question.found.add(SILENT));
            return decide(question.found, asksAll);
        });
    }

    void received(int from, Message.CheckedAgain reply) {
        Question question = open.get(reply.number());
        if (question != null && question.silent.remove(from)) {
            // A replica that lags may have checked the former address.
            boolean isCurrent = reply.target().isEmpty() || reply.target().equals(question.target);
            ProbeResult result = isCurrent ? new ProbeResult(reply.finding(), reply.reason()) : SILENT;
            question.found.add(result);
            if (result.finding() == Finding.PASSED || question.silent.isEmpty()) {
                question.over.tryComplete();
            }
        }
    }

    /**
     * The outcome of an attempt: passed, failed, or unable if it says nothing about the instance. No reply is a failure if a second
     * replica confirms it, or if no other one may try.
     *
     * @param isFromAll whether each member of the cell was asked
     */
    static ProbeResult decide(List<ProbeResult> found, boolean isFromAll) {
        List<ProbeResult> replies = with(found, Finding.PASSED, Finding.FAILED);
        List<ProbeResult> unreached = with(found, Finding.UNREACHED);
        List<ProbeResult> obstacles = with(found, Finding.UNABLE, Finding.LATE);
        if (!replies.isEmpty()) {
            return replies.getFirst();
        } else if (!unreached.isEmpty()) {
            String reason = unreached.getFirst().reason();
            if (unreached.size() > 1 || obstacles.isEmpty()) {
                return ProbeResult.failed(reason);
            }
            ProbeResult obstacle = obstacles.getFirst();
            return obstacle.finding() == Finding.UNABLE
                    ? obstacle
                    : ProbeResult.unable("no second replica confirms that " + reason);
        } else if (!obstacles.isEmpty()) {
            return ProbeResult.unable(obstacles.getFirst().reason());
        }
        return isFromAll && !with(found, Finding.OUTSIDE).isEmpty()
                ? ProbeResult.failed(Prober.OUTSIDE.reason())
                : ProbeResult.unable(Prober.NOT_ALLOWED.reason());
    }

    /** In the order of {@code findings}. */
    private static List<ProbeResult> with(List<ProbeResult> found, Finding... findings) {
        return Stream.of(findings)
                .flatMap(finding -> found.stream().filter(each -> each.finding() == finding))
                .toList();
    }
}
