package io.lockservice.client.sim;

import io.lockservice.api.Stat;
import io.lockservice.client.coordination.DistributedBarrier;
import io.lockservice.client.coordination.Waiting;
import io.lockservice.client.sim.Fault.Kind;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;

/** One strand closes and opens a barrier. The others wait at it, and must not pass while it stays closed. */
final class BarrierRounds implements Rounds {
    private static final String NAME = Cell.ROOT + "/barrier";

    private final World world;

    BarrierRounds(World world) {
        this.world = world;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        DistributedBarrier barrier = DistributedBarrier.of(program.client, NAME);
        if (strand.equals(World.PROGRAMS.get(0) + "-1")) {
            return program.session()
                    .compose(session -> program.watch("closing the barrier", barrier.setFor(session))
                            .compose(wasOpen -> program.work(8_000))
                            .eventually(() -> open(program, barrier)));
        }
        Stat before = world.cell.stat(NAME);
        Waiting<Void> waiting = barrier.whenOpen();
        program.exposeTo(Kind.CANCEL, waiting.future(), () -> program.watch("cancelling", waiting.cancel()));
        return program.watchEndless("waiting at the barrier", waiting.future()).onSuccess(passed -> {
            Stat now = world.cell.stat(NAME);
            world.trace.expect(
                    before == null || now == null || now.instance() != before.instance(),
                    () -> strand + " has passed a barrier that was closed all the time");
        });
    }

    /** The barrier does not belong to its caller, so a call that fails is for the program to repeat. */
    private static Future<Void> open(Program program, DistributedBarrier barrier) {
        return program.watch("opening the barrier", barrier.remove())
                .recover(failure -> program.isClosed()
                        ? Future.failedFuture(failure)
                        : program.work(3_000).compose(ignored -> open(program, barrier)));
    }
}
