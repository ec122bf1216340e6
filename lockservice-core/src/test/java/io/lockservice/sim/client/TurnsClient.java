package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.sim.invariant.Violation;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Sends several writes of a session at once and repeats them, each through any replica and with its {@link Request.Guard.Turn}. Each creates a
 * sequential file, whose number shows that it was executed once, and after all before it.
 */
final class TurnsClient {
    private static final int WRITES = 4;
    private static final int ATTEMPTS = 3;
    private static final long LEASE_MS = 1_000;

    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private int rounds;
    private boolean silent;

    TurnsClient(Caller caller, SplittableRandom random, ClientWorld world) {
        this.caller = caller;
        this.random = random;
        this.world = world;
    }

    void start() {
        world.times().after(1 + random.nextLong(800 * MS), () -> round("turns" + ++rounds));
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    /** The files go with the session, and the leader then removes their parent. */
    private void round(String session) {
        Name parent = RegisterClient.name(session);
        ask(
                ClientCall.of(new Request.OpenSession(session, "", LEASE_MS, Map.of())),
                opened -> ask(
                        ClientCall.of(new CreateFile(
                                parent, Content.EMPTY, Map.of("of", session), Lifetime.UNTIL_EMPTY, false)),
                        created -> {
                            for (int turn = 0; turn < WRITES && created.reply() instanceof Reply.Written; turn++) {
                                int mine = turn;
                                world.times()
                                        .after(
                                                1 + random.nextLong((1 + 2L * turn) * MS),
                                                () -> write(session, parent, mine));
                            }
                            start();
                        }));
    }

    private void write(String session, Name parent, long turn) {
        CreateFile create =
                new CreateFile(parent.child(CreateFile.NUMBER), Content.EMPTY, Map.of(), Lifetime.SESSION, true);
        Request write =
                new Request.Transaction(List.of(new Request.Guard.Turn(turn, turn + 1)), List.of(create), List.of());
        ask(ClientCall.of(write, session), told -> {
            if (told.reply() instanceof Reply.Transacted done && done.succeeded()) {
                String name = ((Reply.Written) done.results().get(0)).stat().name();
                long number = Long.parseLong(name.substring(name.length() - CreateFile.NUMBER.length()));
                Violation.unless(number == turn, TurnsClient.class, "write %d has created %s", turn, name);
                world.marks().hit("write in its turn");
            }
        });
    }

    private void ask(ClientCall call, Consumer<Told> then) {
        if (!silent) {
            caller.call(call, ATTEMPTS, 400, 0, then);
        }
    }
}
