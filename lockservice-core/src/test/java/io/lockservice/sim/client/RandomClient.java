package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.HandleId;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.TraceId;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.sim.invariant.CopiesAreFresh;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@link RandomRequests} with any headers, one session after the other. Its principal becomes an operator and stops being one at any
 * time. It expects no particular reply: the invariants judge what the cell does.
 */
final class RandomClient {
    private static final long TIMEOUT_MS = 400;

    private final String client;
    private final String name;
    private final boolean caches;
    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private final RandomRequests requests;
    private final LockClient.Habits habits;
    private final CopiesAreFresh.Cache cache;
    private @Nullable Life life;
    private @Nullable Sequencer delayedHold;
    private boolean isOperator;
    private boolean silent;

    /** A client that {@code caches} mostly reads, because each write of its own costs it all copies. */
    RandomClient(
            String client,
            boolean caches,
            Caller caller,
            SplittableRandom random,
            ClientWorld world,
            RandomRequests requests,
            LockClient.Habits habits) {
        this.client = client;
        this.name = RandomRequests.PRINCIPALS.get(random.nextInt(RandomRequests.PRINCIPALS.size()));
        this.caches = caches;
        this.caller = caller;
        this.random = random;
        this.world = world;
        this.requests = requests;
        this.habits = habits;
        this.cache = world.invariants().copies().cache(() -> life != null && life.hasLease());
    }

    void start() {
        world.times().after(1 + random.nextLong(100 * MS), () -> new Life().open());
    }

    /** Stops sending anything, including keep-alives. */
    void silence() {
        silent = true;
    }

    private String principal() {
        return isOperator && !name.equals(ClientCall.ANONYMOUS) ? ClientCall.operator(name) : name;
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private record Handle(HandleId id, Name name) {}

    /** One session. */
    private final class Life {
        private final ClientSession session = new ClientSession(
                SessionOwner.id(client + "." + world.times().nextKey(), oneIn(8) ? ClientCall.ANONYMOUS : name),
                habits.leaseMs(),
                habits.countedNanos());
        private final List<Handle> handles = new ArrayList<>();
        private @Nullable String spentKey;
        private long takenIn;

        /** Holds for several calls in a row, because one of them can only let the cell forget the key of another. */
        private boolean omitsSession;

        /** Whether a write of this session may still be executed. The cell would not recall the session's copies for it. */
        private boolean isInDoubt;

        boolean hasLease() {
            return session.isUsable() && world.times().now() < session.believedUntilNanos();
        }

        void open() {
            Map<String, String> metadata = random.nextBoolean() ? Map.of() : Map.of("host", client);
            Request open = new Request.OpenSession(session.id(), client, session.leaseMs(), metadata, caches);
            life = this;
            cache.dropAll();
            ask(new ClientCall(open, principal(), null, null, null), 1, 0, told -> {
                if (told.reply() instanceof Reply.SessionOpened opened) {
                    session.renewed(told.firstSentNanos(), 0, opened.remainingMs());
                    keepAlive();
                    reclaim();
                } else {
                    // The cell may be full, which its state shows.
                    caller.readStale(ClientCall.of(new Request.GetCell()), Long.MAX_VALUE);
                    start();
                }
            });
        }

        private void keepAlive() {
            long waitMs = session.leaseMs() / 4;
            ClientCall call = inSession(new Request.KeepAlive(session.id(), waitMs, takenIn));
            ask(call, 1, waitMs, told -> {
                if (told.reply() instanceof Reply.KeptAlive kept) {
                    if (!hasLease()) {
                        cache.dropAll();
                    }
                    kept.events().forEach(this::takeIn);
                    session.renewed(told.sentNanos(), Math.max(0, kept.waitedMs()), kept.remainingMs());
                }
                world.times().after(1 + random.nextLong((caches ? 20 : 200) * MS), this::keepAlive);
            });
        }

        private void takeIn(SessionEvent event) {
            takenIn = Math.max(takenIn, event.seq());
            if (event.notice() instanceof SessionEvent.Invalidate invalidate) {
                cache.drop(new Name(invalidate.name()));
            } else if (event.notice() instanceof SessionEvent.LeaderChanged
                    || event.notice() instanceof SessionEvent.Dropped) {
                cache.dropAll();
            }
        }

        /** Asks for the last lock of the previous session again, often behind another waiter. */
        private void reclaim() {
            Sequencer held = delayedHold;
            delayedHold = null;
            if (held == null) {
                think();
            } else {
                world.times().after(random.nextLong(300 * MS), () -> send(requests.acquireLike(held, true), null));
            }
        }

        private void think() {
            world.times().after(1 + random.nextLong(40 * MS), this::next);
        }

        private void next() {
            isOperator ^= oneIn(6);
            omitsSession ^= oneIn(omitsSession ? 6 : 50);
            if (oneIn(60) || (caches && isInDoubt)) {
                close();
            } else if (delayedHold != null && !caches && oneIn(25)) {
                requests.abandoned(delayedHold);
                end(session.leaseNanos() * 3 / 2);
            } else if (caches && !oneIn(12)) {
                readCopy();
            } else if (!handles.isEmpty() && oneIn(6)) {
                useHandle();
            } else if (oneIn(5)) {
                read();
            } else if (oneIn(30)) {
                send(new Request.FinishUpgrade(), null);
            } else {
                send(
                        requests.write(
                                new HandleId(session.id(), "h" + world.times().nextKey())),
                        null);
            }
        }

        private void readCopy() {
            Request.Read read = requests.cacheable();
            ClientCall call = inSession(new Request.Cached(read));
            long drops = cache.drops();
            ask(call, 1, 0, told -> {
                Answer answer = told.answer();
                if (answer != null
                        && answer.reply() instanceof Reply.Cached cached
                        && cached.cacheable()
                        && cache.drops() == drops) {
                    cache.keep(read, call.principal(), cached.reply(), answer.revision());
                    world.marks().hit("copy compared with the state");
                }
                think();
            });
        }

        private void useHandle() {
            Handle handle = handles.get(random.nextInt(handles.size()));
            if (oneIn(4)) {
                handles.remove(handle);
                send(new Request.CloseHandle(handle.id()), null);
            } else {
                send(requests.throughHandle(handle.name()), handle.id());
            }
        }

        private void read() {
            Request.Read read = requests.read();
            // Any replica answers about usage from its own state.
            if (read instanceof Request.GetUsage || oneIn(3)) {
                caller.readStale(inSession(read), random.nextBoolean() ? 100 : Long.MAX_VALUE);
                think();
            } else {
                send(read, null);
            }
        }

        private void send(Request request, @Nullable HandleId handle) {
            boolean writes = request instanceof Request.Write;
            long number = world.times().nextKey();
            ClientCall.Idempotency key = writes && (omitsSession || oneIn(3))
                    ? new ClientCall.Idempotency(client + "-" + number, number, spentKey)
                    : null;
            ClientCall call = new ClientCall(
                    request,
                    principal(),
                    handle == null && omitsSession ? null : session.id(),
                    key,
                    writes && oneIn(12) ? requests.sequencer() : null,
                    handle,
                    oneIn(3) ? "thread" + random.nextInt(2) : "",
                    oneIn(3) ? new TraceId(1, number) : null,
                    requests.filesView());
            if (writes) {
                cache.dropAll();
            }
            long waitMs = request instanceof Request.Acquire acquire ? acquire.waitMs() : 0;
            ask(call, key == null ? 1 : 2, waitMs, told -> {
                isInDoubt |= writes && told.mayHaveHappened();
                if (key != null) {
                    spentKey = told.attempts() == 1 && told.answer() != null ? key.key() : null;
                }
                learn(request, told.reply());
                think();
            });
        }

        private void learn(Request request, @Nullable Reply reply) {
            if (reply instanceof Reply.HandleOpened opened) {
                handles.add(new Handle(opened.handle(), new Name(opened.stat().name())));
            } else if (reply instanceof Reply.Granted granted
                    && request instanceof Request.Acquire acquire
                    && acquire.lockDelayMs() > session.leaseMs()) {
                delayedHold = granted.grant().sequencer();
            }
        }

        private void close() {
            cache.dropAll();
            delayedHold = null;
            Request close = new Request.CloseSession(session.id(), oneIn(3) ? 1 + random.nextInt(200) : 0);
            ask(inSession(close), 1, 0, told -> end(0));
        }

        private void end(long pauseNanos) {
            session.abandon();
            world.times().after(pauseNanos, RandomClient.this::start);
        }

        private ClientCall inSession(Request request) {
            return new ClientCall(request, principal(), session.id(), null, null);
        }

        /** Does nothing once the session has ended, so that only one session at a time has calls. */
        private void ask(ClientCall call, int attempts, long waitMs, Consumer<Told> then) {
            if (silent || !session.isUsable()) {
                return;
            }
            caller.call(call, attempts, TIMEOUT_MS, waitMs, told -> {
                Answer answer = told.answer();
                if (answer != null) {
                    requests.learn(answer.reply(), answer.revision(), answer.epoch());
                }
                if (!session.isUsable()) {
                    return;
                } else if (told.problem() == ProblemCode.SESSION_EXPIRED
                        && call.request() instanceof Request.KeepAlive) {
                    end(0);
                } else {
                    then.accept(told);
                }
            });
        }
    }
}
