package io.lockservice.client.coordination;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a fixed number of programs start a round together and finish it together. {@link #enterAsync} waits until enough programs
 * have entered, {@link Pass#leaveAsync} until all of them have left. After that the next round can start.
 *
 * <p>Every waiting program holds a lock in {@code name/in}, so a program that dies while it waits does not count. One
 * transaction chooses the members of the round, and writes them to {@code name/round}. They proceed when each has seen that or has
 * died. Programs that come later, or exceed the number, wait for the next round. The cell deletes all these nodes when the last
 * program has left or died.
 *
 * <p>Thread-safe. Futures complete as {@link LockServiceClient} describes and fail with a {@link LockServiceException}.
 *
 * <p>A paused member delays a round until its lease ends at the latest.
 */
@SuppressWarnings("InlineMeSuggester") // The client does not depend on the annotations of Error Prone.
public final class DistributedDoubleBarrier {
    private static final int MAX_MEMBERS = 100;

    /** A watch of the round that fails is begun again, so it must not begin at once. */
    private static final long WATCH_AFTER_MS = 1_000;

    private final Session session;
    private final BarrierNodes nodes;
    private final String name;
    private final int members;

    private DistributedDoubleBarrier(Session session, String name, int members) {
        this.session = session;
        this.nodes = new BarrierNodes(session, name);
        this.name = name;
        this.members = members;
    }

    /**
     * Returns the barrier {@code name}.
     *
     * @param name a directory that contains everything the barrier stores. It need not exist
     * @param members how many programs start a round together, 1 to 100; must be the same in all programs
     */
    public static DistributedDoubleBarrier of(Session session, String name, int members) {
        if (members < 1 || members > MAX_MEMBERS) {
            throw new IllegalArgumentException("members must be 1 to " + MAX_MEMBERS + ", not " + members);
        }
        return new DistributedDoubleBarrier(session, Checked.nodeName("a barrier", name), members);
    }

    /**
     * Enters, and begins a wait that ends when enough programs have entered to start a round. To block, call {@link Waiting#await} on it.
     * A session can enter several times, and counts each time. The wait fails with {@code members-differ} if a program with another
     * number of members has entered before.
     */
    public Waiting<Pass> enterAsync() {
        return Waiting.in(session, name, "entering " + name, new Entering());
    }

    /**
     * Only begins the wait, and returns at once.
     *
     * @deprecated the name looks as if it blocks; use {@link #enterAsync()}
     */
    @Deprecated
    public Waiting<Pass> enter() {
        return enterAsync();
    }

    /** Returns the name of the directory. */
    public String name() {
        return name;
    }

    /** Leaves the round and waits until all its members have left or died. */
    Waiting<Void> left(HeldLock place, long round) {
        return Waiting.in(session, name, "leaving " + name, new Leaving(place.releaseAtLast(), round));
    }

    /** Ends a round whose last member has gone without waiting. Until then the members' sessions keep the lock of its file. */
    private Future<Void> tidyUp() {
        return session.client()
                .retries()
                .giveBack("the round of " + name, () -> nodes.state().compose(this::endNowOrLater))
                .unlessRefused();
    }

    /** The other members may die instead of leaving. Then only a session that keeps the round is there to end it. */
    private Future<Boolean> endNowOrLater(BarrierNodes.State state) {
        BarrierNodes.Round round = state.round();
        if (round != null && !state.members().isEmpty() && state.keepers().contains(session.id())) {
            Leaving rest = new Leaving(Future.succeededFuture(), round.instance());
            session.client().loop().after(WATCH_AFTER_MS, () -> Waiting.in(session, name, "ending " + name, rest));
        }
        return nodes.endIfLeft(state);
    }

    private final class Entering implements Waiting.Condition<Pass> {
        private final String id = RecipeNodes.uniqueName(session.client());
        private @Nullable Future<HeldLock> place;

        /** The last round that this member has kept. */
        private long kept;

        private @Nullable Pass pass;

        @Override
        public Future<Boolean> look() {
            if (place == null) {
                place = DistributedLock.of(session)
                        .acquireAsync(
                                nodes.member(id),
                                LockOptions.exclusive()
                                        .withNote(BarrierNodes.note(members))
                                        .withOwnActor());
            }
            return place.compose(this::seen);
        }

        @Override
        public @Nullable Pass result() {
            return pass;
        }

        private Future<Boolean> seen(HeldLock own) {
            return nodes.state().compose(state -> {
                if (state.present().stream().noneMatch(each -> each.id().equals(id))) {
                    throw new LockServiceException(
                            "membership-lost", "the node " + nodes.member(id) + " was deleted by someone else");
                }
                BarrierNodes.Round round = state.round();
                if (round != null && round.ids().contains(id)) {
                    check(round.ids().size());
                    return start(own, state, round);
                }
                state.present().stream()
                        .filter(each -> !each.isOfRelease())
                        .findFirst()
                        .ifPresent(first -> check(first.needs()));
                return (round == null ? choose(state) : nodes.endIfLeft(state))
                        .compose(changed -> changed ? seen(own) : Future.succeededFuture(false));
            });
        }

        private void check(int theirs) {
            if (theirs != members) {
                throw new LockServiceException(
                        "members-differ",
                        "a round of '" + name + "' has " + theirs + " members, not " + members
                                + "; all programs must use the same number");
            }
        }

        /** Returns false if there are not enough members. */
        private Future<Boolean> choose(BarrierNodes.State state) {
            List<BarrierNodes.Entrant> chosen = state.present().stream()
                    .filter(each -> each.isOfRelease() || each.needs() == members)
                    .limit(members)
                    .toList();
            return chosen.size() < members
                    ? Future.succeededFuture(false)
                    : nodes.begin(chosen).map(true);
        }

        /**
         * Proceeds once all members keep the round. Otherwise its file could go with the sessions of those who have proceeded,
         * before the others have seen it.
         */
        private Future<Boolean> start(HeldLock own, BarrierNodes.State state, BarrierNodes.Round round) {
            if (!round.isPermanent() && kept != round.instance()) {
                BarrierNodes.Entrant self = state.present().stream()
                        .filter(each -> each.id().equals(id))
                        .findFirst()
                        .orElseThrow();
                return nodes.keep(round, self).compose(ignored -> {
                    kept = round.instance();
                    return seen(own);
                });
            }
            if (round.isPermanent() || state.isKeptByAllMembers()) {
                pass = new Pass(DistributedDoubleBarrier.this, own, round.instance());
            }
            return Future.succeededFuture(pass != null);
        }

        @Override
        public Future<Void> undo() {
            return place == null
                    ? Future.succeededFuture()
                    : place.compose(
                            own -> own.releaseAtLast().compose(ignored -> tidyUp()),
                            neverIn -> Future.succeededFuture());
        }
    }

    private final class Leaving implements Waiting.Condition<Void> {
        private final Future<Void> out;
        private final long round;

        Leaving(Future<Void> out, long round) {
            this.out = out;
            this.round = round;
        }

        @Override
        public Future<Boolean> look() {
            return out.compose(ignored -> nodes.state())
                    .compose(state -> state.round() == null || state.round().instance() != round
                            ? Future.succeededFuture(true)
                            : nodes.endIfLeft(state).map(state.members().isEmpty()));
        }

        @Override
        public Future<Void> undo() {
            return out.compose(ignored -> tidyUp());
        }
    }
}
