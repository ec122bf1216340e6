package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.sim.invariant.Violation;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Relies on the rules that a leader chooses for its writes. In one kind of round it writes to the file of its lock, releases the lock, and expects the file.
 * In the other it registers an instance, and expects that another principal with the same client name cannot take it over.
 */
final class OwnerClient {
    private static final long LEASE_MS = 1_000;
    private static final Content CONTENT = new Content(new byte[1]);

    private final String client;
    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private int rounds;
    private boolean silent;

    OwnerClient(String client, Caller caller, SplittableRandom random, ClientWorld world) {
        this.client = client;
        this.caller = caller;
        this.random = random;
        this.world = world;
    }

    void start() {
        world.times().after(1 + random.nextLong(150 * MS), this::round);
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    private void round() {
        Name name = RegisterClient.name(client + "-" + ++rounds);
        if (random.nextBoolean()) {
            open(random.nextBoolean() ? "alice" : ClientCall.ANONYMOUS, owner -> writeToLock(owner, name));
        } else {
            open("alice", alice -> register(alice, name));
        }
    }

    private record Owner(String principal, String session) {}

    private void open(String principal, Consumer<Owner> then) {
        Owner owner = new Owner(principal, SessionOwner.id(client + "." + rounds + principal, principal));
        Request open = new Request.OpenSession(owner.session(), client, LEASE_MS, Map.of());
        expect(null, open, Reply.SessionOpened.class, () -> then.accept(owner));
    }

    private void writeToLock(Owner owner, Name name) {
        Request acquire = new Request.Acquire(name, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "");
        Request write = new Request.WriteFile(name, CONTENT, Condition.NONE, false, false);
        Runnable release = () -> ask(owner, new Request.Release(name), released -> readBack(name));
        expect(owner, acquire, Reply.Granted.class, () -> expect(owner, write, Reply.Written.class, release));
    }

    private void readBack(Name name) {
        ask(null, new Request.ReadFile(name), read -> {
            check(read.problem() != ProblemCode.NO_SUCH_NODE, "what was written to the lock " + name + " is gone");
            ask(null, new Request.DeleteNode(name, false, Condition.NONE), deleted -> start());
        });
    }

    private void register(Owner alice, Name name) {
        Request register = new Request.Register(name, CONTENT);
        // The instance is free once her session has ended.
        Runnable taken = () -> expect(null, new Request.GetSession(alice.session()), Reply.SessionDetail.class, () -> {
            check(false, "another principal has taken over " + name);
            start();
        });
        expect(
                alice,
                register,
                Reply.Written.class,
                () -> open("bob", bob -> expect(bob, register, Reply.Written.class, taken)));
    }

    private void check(boolean holds, String otherwise) {
        Violation.unless(holds, OwnerClient.class, "%s", otherwise);
        world.marks().hit("relied on a feature");
    }

    /** Goes on with {@code then} after a reply of the wanted type, and with the next round after any other. */
    private void expect(@Nullable Owner owner, Request request, Class<? extends Reply> wanted, Runnable then) {
        ask(owner, request, told -> (wanted.isInstance(told.reply()) ? then : (Runnable) this::start).run());
    }

    private void ask(@Nullable Owner owner, Request request, Consumer<Told> then) {
        if (!silent) {
            ClientCall call = owner == null
                    ? ClientCall.of(request)
                    : new ClientCall(request, owner.principal(), owner.session(), null, null);
            caller.call(call, 1, 400, 0, then);
        }
    }
}
