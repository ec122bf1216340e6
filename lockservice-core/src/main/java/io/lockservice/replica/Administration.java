package io.lockservice.replica;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.bootstrap.BootstrapMessage;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.paxos.Leadership;
import io.lockservice.paxos.Membership;
import io.lockservice.paxos.Paxos;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members of the cell, or its leader, when an operator asks for it. Replicas are added and removed one at a
 * time, and a new one starts as a learner. A request is answered once the new configuration is in force, so a retry
 * that goes to a later leader changes nothing twice.
 */
final class Administration {
    /**
     * How long a request waits for another change. Most changes take milliseconds, and some are automatic, such as that
     * of an address.
     */
    private static final long WAIT_FOR_OTHERS_NANOS = 1_000_000_000;

    private final int self;
    private final Membership membership;
    private final Leadership leadership;
    private final BiConsumer<RequestId, Reply> answer;
    private final Map<RequestId, Request.Administer> open = new LinkedHashMap<>();
    private final Map<RequestId, Delayed> delayed = new LinkedHashMap<>();

    /** A request that waits until {@code endNanos} for another change to finish. */
    private record Delayed(Request.Administer request, long endNanos) {}

    Administration(int self, Paxos paxos, BiConsumer<RequestId, Reply> answer) {
        this.self = self;
        this.membership = paxos.membership();
        this.leadership = paxos.leadership();
        this.answer = answer;
    }

    /** Handles a request, which may be a retry. */
    void asked(RequestId requestId, Request.Administer request, long nowNanos) {
        if (request instanceof Request.MoveLeader move) {
            moveLeader(requestId, move.replica(), nowNanos);
        } else if (Stream.concat(open.keySet().stream(), delayed.keySet().stream())
                .noneMatch(each -> each.isSameCallAs(requestId))) {
            change(requestId, new Delayed(request, nowNanos + WAIT_FOR_OTHERS_NANOS), nowNanos);
        }
    }

    private void moveLeader(RequestId requestId, int replica, long nowNanos) {
        int successor = replica == 0 ? leadership.successor() : replica;
        if (replica != 0 && membership.configuration().member(replica).isEmpty()) {
            answer.accept(requestId, new Reply.Failed(unknown(replica)));
        } else if (successor != self && !leadership.canLead(successor)) {
            answer.accept(
                    requestId,
                    new Reply.Failed(new Problem(
                            ProblemCode.REPLICA_UNAVAILABLE,
                            successor == 0
                                    ? "no other replica can lead now"
                                    : "replica " + successor + " cannot lead now")));
        } else {
            answer.accept(requestId, new Reply.Done());
            if (successor != self) {
                leadership.resign(successor, nowNanos);
            }
        }
    }

    private void change(RequestId requestId, Delayed asked, long nowNanos) {
        Request.Administer request = asked.request();
        Configuration now = membership.configuration();
        if (isInForce(request, now)) {
            answer.accept(requestId, new Reply.Done());
            return;
        }
        if (leadership.isReconfiguring() && nowNanos - asked.endNanos() < 0) {
            delayed.put(requestId, asked);
            return;
        }
        Problem problem = refusal(request, now, nowNanos);
        if (problem == null && !leadership.reconfigure(next(request, now), isForced(request), nowNanos)) {
            problem = inProgress();
        }
        if (problem == null) {
            open.put(requestId, request);
        } else {
            answer.accept(requestId, new Reply.Failed(problem));
        }
    }

    /**
     * Whether there is nothing left to do. An earlier leader may have done it without an answer, for example if it
     * removed itself.
     */
    private boolean isInForce(Request.Administer request, Configuration now) {
        if (request instanceof Request.RemoveReplica remove) {
            return membership.hasLeft(remove.id());
        }
        return request instanceof Request.AddReplica add
                && now.member(add.id())
                        .filter(each ->
                                each.host().equals(add.host()) && each.bus() == add.bus() && each.http() == add.http())
                        .isPresent();
    }

    private @Nullable Problem refusal(Request.Administer request, Configuration now, long nowNanos) {
        List<Member> learners =
                now.members().stream().filter(each -> !each.voter()).toList();
        if (request instanceof Request.AddReplica add) {
            Member there = now.member(add.id()).orElse(null);
            if (there != null) {
                return new Problem(
                        ProblemCode.REPLICA_EXISTS,
                        "replica " + add.id() + " is at " + there.host() + ", bus " + there.bus() + ", http "
                                + there.http());
            }
            return learners.isEmpty() && !leadership.isReconfiguring() ? null : inProgress();
        }
        Request.RemoveReplica remove = (Request.RemoveReplica) request;
        Member leaving = now.member(remove.id()).orElse(null);
        if (leaving == null) {
            return unknown(remove.id());
        }
        boolean othersLearn = learners.stream().anyMatch(each -> each.id() != remove.id());
        if (leadership.isReconfiguring() || (leaving.voter() && othersLearn)) {
            return inProgress();
        }
        Configuration next = now.without(remove.id());
        boolean keepsQuorum = !next.voters().isEmpty() && (remove.force() || next.isQuorum(reachable(nowNanos)));
        return keepsQuorum || !leaving.voter() ? null : atRisk(next, nowNanos);
    }

    private Problem atRisk(Configuration next, long nowNanos) {
        Set<Integer> reachable = reachable(nowNanos);
        List<Integer> silent =
                next.voters().stream().filter(id -> !reachable.contains(id)).toList();
        return new Problem(
                ProblemCode.QUORUM_AT_RISK,
                "the cell would be left with the voters " + next.voters() + ", and of these "
                        + (silent.isEmpty() ? "too few have the whole log" : silent + " did not answer")
                        + "; nothing was done. Bring them back first, or remove those that are gone");
    }

    private Problem givenUp(Request.Administer request, long nowNanos) {
        return atRisk(next(request, membership.configuration()), nowNanos);
    }

    private static boolean isForced(Request.Administer request) {
        return request instanceof Request.RemoveReplica remove && remove.force();
    }

    private Set<Integer> reachable(long nowNanos) {
        Set<Integer> reachable = new HashSet<>(Set.of(self));
        for (int id : membership.configuration().ids()) {
            if (id != self && leadership.view(id, nowNanos).reachable()) {
                reachable.add(id);
            }
        }
        return reachable;
    }

    private static Configuration next(Request.Administer request, Configuration now) {
        if (request instanceof Request.AddReplica add) {
            return now.with(new Member(add.id(), 0, false, add.host(), add.bus(), add.http()));
        }
        return now.without(((Request.RemoveReplica) request).id());
    }

    private static Problem unknown(int replica) {
        return new Problem(ProblemCode.NOT_FOUND, "no replica of this cell has the id " + replica);
    }

    private static Problem inProgress() {
        return new Problem(
                ProblemCode.CHANGE_IN_PROGRESS,
                "another replica is being added or removed; nothing was done, try again");
    }

    /** This replica no longer leads. The replicas that sent the open requests will send them to the new leader. */
    void stop() {
        open.clear();
        delayed.clear();
    }

    /**
     * A replica is running with data that the configuration does not list. If it was just added, or lost its data, it
     * becomes a learner with the new data: it must not vote, because the promises in the old data are lost. If it was
     * never added, nothing happens.
     */
    void met(int replica, long incarnation, long nowNanos) {
        Configuration now = membership.configuration();
        Member known = now.member(replica).orElse(null);
        if (replica == self || known == null || known.incarnation() == incarnation || !leadership.isLeading()) {
            return;
        }
        Configuration next = now.with(known.asLearner(incarnation));
        if (next.isQuorum(reachable(nowNanos))) {
            leadership.reconfigure(next, false, nowNanos);
        }
    }

    /**
     * A replica reported its address. If the configuration lists a different one, the replica has moved. But a local
     * name such as localhost does not replace a real one, because it would be wrong on other machines.
     */
    void heardFrom(int replica, long incarnation, BootstrapMessage.Here here, long nowNanos) {
        Configuration now = membership.configuration();
        Member known = now.member(replica).orElse(null);
        if (known == null || known.incarnation() != incarnation || !leadership.isLeading()) {
            return;
        }
        Member moved = known.at(here.host(), here.bus(), here.http());
        boolean isKnownBetter = Member.isLocal(here.host()) && !Member.isLocal(known.host());
        if (!moved.equals(known) && !isKnownBetter) {
            leadership.reconfigure(now.with(moved), false, nowNanos);
        }
    }

    /** Whether requests wait for an answer. */
    boolean isBusy() {
        return !open.isEmpty() || !delayed.isEmpty();
    }

    /**
     * Answers completed and abandoned requests, makes a learner with nearly the whole log a voter, and retries delayed
     * requests.
     */
    void tick(long nowNanos) {
        if (!leadership.isLeading()) {
            return;
        }
        if (!leadership.isReconfiguring()) {
            settle(nowNanos);
        }
        Map<RequestId, Delayed> waiting = new LinkedHashMap<>(delayed);
        delayed.clear();
        waiting.forEach((requestId, asked) -> change(requestId, asked, nowNanos));
    }

    private void settle(long nowNanos) {
        Map<RequestId, Request.Administer> settled = new LinkedHashMap<>(open);
        open.clear();
        settled.forEach((requestId, request) -> answer.accept(
                requestId,
                isInForce(request, membership.configuration())
                        ? new Reply.Done()
                        : new Reply.Failed(givenUp(request, nowNanos))));
        leadership.learnersCaughtUp().stream()
                .findFirst()
                .flatMap(membership.configuration()::member)
                .ifPresent(learner ->
                        leadership.reconfigure(membership.configuration().with(learner.asVoter()), false, nowNanos));
    }
}
