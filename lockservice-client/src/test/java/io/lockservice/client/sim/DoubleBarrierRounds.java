package io.lockservice.client.sim;

import io.lockservice.client.coordination.DistributedDoubleBarrier;
import io.lockservice.client.coordination.Pass;
import io.lockservice.client.coordination.Waiting;
import io.lockservice.client.sim.Fault.Kind;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Rounds of two. A program gives up if no second one comes. */
final class DoubleBarrierRounds implements Rounds {
    private static final String NAME = Cell.ROOT + "/rounds";
    private static final int MEMBERS = 2;

    private final World world;
    private final Map<Long, List<Pass>> passes = new HashMap<>();

    DoubleBarrierRounds(World world) {
        this.world = world;
    }

    @Override
    public int maxStrands() {
        return 2;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        return program.session()
                .compose(session -> {
                    Waiting<Pass> entering =
                            DistributedDoubleBarrier.of(session, NAME, MEMBERS).enterAsync();
                    Runnable cancel = () -> program.watch("cancelling", entering.cancel());
                    program.exposeTo(Kind.CANCEL, entering.future(), cancel);
                    program.machine.after(30_000, cancel);
                    return program.watchEndless("entering", entering.future());
                })
                .compose(pass -> {
                    List<Pass> together = passes.computeIfAbsent(pass.round(), round -> new ArrayList<>());
                    together.add(pass);
                    world.trace.expect(together.size() <= MEMBERS, () -> together.size() + " programs are in " + pass);
                    return program.work().compose(ignored -> leave(program, pass));
                });
    }

    private static Future<Void> leave(Program program, Pass pass) {
        Waiting<Void> leaving = pass.leaveAsync();
        program.exposeTo(Kind.CANCEL, leaving.future(), () -> program.watch("cancelling", leaving.cancel()));
        return program.watchEndless("leaving", leaving.future());
    }
}
