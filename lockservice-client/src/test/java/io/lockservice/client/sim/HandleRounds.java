package io.lockservice.client.sim;

import io.lockservice.api.HandleMode;
import io.lockservice.client.Pending;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.node.EventType;
import io.lockservice.client.node.Handle;
import io.lockservice.client.node.OpenOptions;
import io.lockservice.client.sim.Fault.Kind;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Opens a file, locks and writes it through the handle, and closes the handle. */
final class HandleRounds implements Rounds {
    private static final String NAME = Cell.ROOT + "/file";

    @Override
    public Future<?> round(Program program, String strand) {
        OpenOptions options = OpenOptions.forModes(HandleMode.READ, HandleMode.WRITE, HandleMode.LOCK)
                .creating(OpenOptions.Creation.file(new byte[0]))
                .withEvents(Set.of(EventType.CONTENT_CHANGED), event -> {});
        return program.session()
                .compose(session -> program.watch("opening", cancellable(program, Handle.open(session, NAME, options))))
                .compose(handle -> {
                    Future<?> used = use(program, strand, handle);
                    program.exposeTo(Kind.INTERRUPT, used, handle::poison);
                    program.exposeTo(
                            Kind.CLOSED_RECIPE, used, () -> program.watch("closing the handle early", handle.close()));
                    return used.eventually(() -> program.watch("closing the handle", handle.close()));
                });
    }

    private static Future<?> use(Program program, String strand, Handle handle) {
        LockOptions options = LockRounds.options(program.random).withActor(strand);
        Future<HeldLock> held = cancellable(program, handle.acquireAsync(options));
        return (options.waitTime() == null ? program.watchEndless("locking", held) : program.watch("locking", held))
                .compose(lock -> {
                    program.world.beliefs.lock(program.name, lock);
                    handle.setSequencer(lock.sequencer());
                    byte[] content = strand.getBytes(StandardCharsets.UTF_8);
                    return program.watch("writing", cancellable(program, handle.setContents(content)))
                            .compose(written ->
                                    program.watch("reading", cancellable(program, handle.getContentsAndStat())))
                            .compose(read -> program.work())
                            .compose(worked ->
                                    program.watch("releasing", handle.release().future()))
                            .eventually(() -> LockRounds.release(program, lock));
                });
    }

    private static <T> Future<T> cancellable(Program program, Pending<T> call) {
        program.exposeTo(Kind.CANCEL, call.future(), call::cancel);
        return call.future();
    }
}
