package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;
import static io.lockservice.sim.invariant.PastIsRightOrGone.TOP;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.Rollbacks;
import io.lockservice.sim.invariant.PastIsRightOrGone;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Changes a small tree and its history rules, reads its earlier versions, and rolls it back. {@link PastIsRightOrGone} judges the answers. */
final class HistoryClient {
    private static final String OPERATOR = ClientCall.operator("carol");
    private static final List<Name> NAMES = List.of(
            TOP.child("f"),
            TOP.child("d"),
            TOP.child("d").child("f"),
            TOP.child("d").child("g"));
    private static final int REMEMBERED = 8;

    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private final PastIsRightOrGone past;

    /** Moments around the last writes. */
    private final List<Moment> moments = new ArrayList<>();

    private boolean silent;

    HistoryClient(Caller caller, SplittableRandom random, ClientWorld world, PastIsRightOrGone past) {
        this.caller = caller;
        this.random = random;
        this.world = world;
        this.past = past;
    }

    /** The cell takes the first rule only once its upgrade is finished. */
    void start() {
        world.times()
                .after(
                        1 + random.nextLong(300 * MS),
                        () -> ask(
                                by(OPERATOR, new Request.MakeDirectory(TOP, false, true)),
                                made -> ask(by(OPERATOR, rule(TOP, 2)), told -> {
                                    if (told.reply() instanceof Reply.Done) {
                                        written(told);
                                    } else {
                                        start();
                                    }
                                })));
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private void think() {
        world.times().after(1 + random.nextLong(20 * MS), this::next);
    }

    private void next() {
        Name name = any(NAMES);
        Name tree = oneIn(2) ? TOP : name;
        String principal = any(List.of("p", "q", OPERATOR));
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4 -> write(principal, new Request.WriteFile(name, content(), Condition.NONE, true, false));
            case 5, 6 -> write(principal, new Request.DeleteNode(name, true, Condition.NONE));
            case 7 -> write(OPERATOR, govern(name));
            case 8, 9, 10, 11 -> read(by(principal, new Request.ReadVersion(name, any(moments))));
            case 12 -> read(by(principal, new Request.ListVersions(tree, oneIn(4), any(List.of(2, 100)), null)));
            default -> rollBack(principal, new Request.PlanRollback(tree, any(moments), null, false));
        }
    }

    private Request govern(Name name) {
        return switch (random.nextInt(8)) {
            case 0 -> rule(TOP, 1);
            case 1 -> oneIn(3) ? rule(name, 0) : new Request.RemoveHistoryRule(name);
            case 2, 3 -> new Request.EraseHistory(name);
            case 4, 5 -> new Request.SetAcl(name, "nobody", null, null, null, false);
            default -> new Request.SetAcl(TOP, null, null, null, null, true);
        };
    }

    private Request rule(Name name, int leastVersions) {
        return new Request.SetHistoryRule(
                new HistoryRule(name, leastVersions + random.nextInt(5), any(List.of(0L, 0L, 0L, 200L, 2_000L))));
    }

    private Content content() {
        return new Content(Long.toString(world.times().nextKey()).getBytes(StandardCharsets.UTF_8));
    }

    private void write(String principal, Request request) {
        ask(by(principal, request), this::written);
    }

    private void written(Told told) {
        Answer answer = told.answer();
        if (answer != null && told.problem() == null) {
            moments.add(Moment.ofRevision(answer.revision() - random.nextInt(2)));
            if (answer.reply() instanceof Reply.Written written) {
                moments.add(Moment.ofTime(Math.max(0, written.stat().modifiedAt() - random.nextInt(2))));
            }
            moments.subList(0, Math.max(0, moments.size() - REMEMBERED)).clear();
        }
        think();
    }

    private void read(ClientCall call) {
        ask(call, told -> {
            judge(call, told);
            think();
        });
    }

    private void judge(ClientCall call, Told told) {
        Answer answer = told.answer();
        if (answer != null) {
            past.told(call, answer);
            if (answer.reply() instanceof Reply.OldFile file && !file.version().isCurrent()) {
                world.marks().hit("earlier version read");
            } else if (told.problem() == ProblemCode.VERSION_GONE) {
                world.marks().hit("version was gone");
            }
        }
    }

    private void rollBack(String principal, Request.PlanRollback request) {
        ClientCall call = by(principal, request);
        ask(call, told -> {
            judge(call, told);
            Answer answer = told.answer();
            if (answer == null || !(answer.reply() instanceof Reply.RollbackPlan plan) || plan.changes() == 0) {
                think();
                return;
            }
            long number = world.times().nextKey();
            ClientCall.Idempotency key = new ClientCall.Idempotency("rollback" + number, number);
            past.rollsBack(key, request, plan, answer.revision());
            ask(new ClientCall(Rollbacks.transaction(plan), principal, null, key, null), done -> {
                if (done.reply() instanceof Reply.Transacted) {
                    world.marks().hit(plan.changes() > 1 ? "tree rolled back" : "node rolled back");
                }
                written(done);
            });
        });
    }

    private static ClientCall by(String principal, Request request) {
        return new ClientCall(request, principal, null, null, null);
    }

    private void ask(ClientCall call, Consumer<Told> then) {
        if (!silent) {
            caller.call(call, call.idempotency() == null ? 1 : 2, 400, 0, then);
        }
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
