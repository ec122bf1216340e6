package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.sim.invariant.Violation;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Creates files in one transaction, and removes them with one call: a recursive deletion, or the end of their session. A reader beside it
 * must find all of the files or none, and none once the call has succeeded.
 */
final class BulkClient {
    private static final int FILES = 9;
    private static final int LOOKS = 8;
    private static final long LEASE_MS = 1_000;

    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private final boolean listsTrees;
    private int rounds;
    private boolean silent;

    BulkClient(Caller caller, SplittableRandom random, ClientWorld world, boolean listsTrees) {
        this.listsTrees = listsTrees;
        this.caller = caller;
        this.random = random;
        this.world = world;
    }

    void start() {
        world.times().after(1 + random.nextLong(400 * MS), () -> new Round("bulk" + ++rounds).begin());
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private final class Round {
        private final String session;
        private final Name directory;
        private final boolean isEphemeral = random.nextBoolean();
        private boolean isRemoved;

        Round(String name) {
            session = name;
            directory = RegisterClient.name(name);
        }

        void begin() {
            List<Request> writes = IntStream.range(0, FILES)
                    .<Request>mapToObj(i -> new Request.WriteFile(
                            directory.child("f" + i), Content.EMPTY, Condition.NONE, true, isEphemeral))
                    .toList();
            Request open = new Request.OpenSession(session, "", LEASE_MS, Map.of());
            Request create = new Request.Transaction(List.of(), writes, List.of());
            ask(
                    ClientCall.of(open),
                    opened -> ask(ClientCall.of(create, session), created -> {
                        if (created.reply() instanceof Reply.Transacted) {
                            remove();
                            listDirectory(LOOKS);
                        } else {
                            start();
                        }
                    }));
        }

        private void remove() {
            Request removal = isEphemeral
                    ? new Request.CloseSession(session, 0)
                    : new Request.DeleteNode(directory, true, Condition.NONE);
            ask(ClientCall.of(removal), told -> {
                isRemoved = told.reply() instanceof Reply.Done;
                // Nobody else deletes the directory, so the deletion must have been executed twice.
                check(told.problem() != ProblemCode.NO_SUCH_NODE, "was gone before its deletion");
            });
        }

        private void listDirectory(int left) {
            if (left == 0) {
                start();
                return;
            }
            boolean wasRemoved = isRemoved;
            Request list = left % 2 == 0 || !listsTrees
                    ? new Request.ListChildren(directory, FILES, "")
                    : new Request.ListDescendants(directory, "", true, FILES, "");
            ask(ClientCall.of(list), told -> {
                int found = told.reply() instanceof Reply.Children page
                        ? page.children().size()
                        : told.reply() instanceof Reply.Descendants tree
                                ? tree.descendants().size()
                                : -1;
                if (found >= 0) {
                    check(found == 0 || (found == FILES && !wasRemoved), "shows " + found + " files");
                    world.marks().hit("files went together");
                }
                listDirectory(left - 1);
            });
        }

        private void check(boolean holds, String otherwise) {
            Violation.unless(holds, BulkClient.class, "%s %s", directory, otherwise);
        }
    }

    private void ask(ClientCall call, Consumer<Told> then) {
        if (!silent) {
            caller.call(call, 1, 400, 0, then);
        }
    }
}
