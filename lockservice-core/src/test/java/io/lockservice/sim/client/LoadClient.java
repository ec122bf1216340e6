package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.event.Event;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Creates sequential files without a pause, in a directory with more watchers than a chunk can tell. The leader's estimate misses these
 * watchers. Meanwhile {@link BulkClient} closes sessions and deletes trees, which must still finish.
 */
final class LoadClient {
    private static final int WATCHERS = 8;
    private static final int WRITERS = 4;
    private static final int WRITES = 60;
    private static final long LEASE_MS = 2_000;

    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private int rounds;
    private boolean silent;

    LoadClient(Caller caller, SplittableRandom random, ClientWorld world) {
        this.caller = caller;
        this.random = random;
        this.world = world;
    }

    void start() {
        world.times().after(1 + random.nextLong(4_000 * MS), () -> new Round("load" + ++rounds).begin());
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private final class Round {
        private final String name;
        private final Name directory;
        private int joining = WATCHERS;
        private int writes;
        private boolean isOver;

        Round(String name) {
            this.name = name;
            this.directory = RegisterClient.name(name);
        }

        void begin() {
            step(
                    ClientCall.of(new Request.MakeDirectory(directory, false, false)),
                    () -> step(create(), () -> {
                        for (int i = 0; i < WATCHERS; i++) {
                            join(name + "-" + i);
                        }
                    }));
        }

        private void join(String session) {
            Request watch = new Request.OpenHandle(
                    new HandleId(session, "h"),
                    directory,
                    List.of(HandleMode.READ),
                    List.of(Event.Type.NODE_CREATED),
                    null,
                    0);
            step(
                    ClientCall.of(new Request.OpenSession(session, "", LEASE_MS, Map.of())),
                    () -> step(ClientCall.of(watch, session), this::joined));
        }

        private void joined() {
            joining--;
            for (int i = 0; i < WRITERS && joining == 0; i++) {
                write();
            }
        }

        private void write() {
            if (writes++ < WRITES) {
                step(create(), this::write);
            } else {
                world.marks().hit("watched writes without a pause");
                end();
            }
        }

        private ClientCall create() {
            return ClientCall.of(new CreateFile(
                    directory.child(CreateFile.NUMBER), Content.EMPTY, Map.of(), CreateFile.Lifetime.PERMANENT, true));
        }

        /** Goes on only if the call has succeeded. */
        private void step(ClientCall call, Runnable next) {
            if (!silent && !isOver) {
                caller.call(call, 1, 600, 0, told -> {
                    if (told.reply() == null || told.reply() instanceof Reply.Failed) {
                        end();
                    } else {
                        next.run();
                    }
                });
            }
        }

        private void end() {
            if (!isOver && !silent) {
                isOver = true;
                Request delete = new Request.DeleteNode(directory, true, Condition.NONE);
                caller.call(ClientCall.of(delete), 1, 600, 0, told -> start());
            }
        }
    }
}
