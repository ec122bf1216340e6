package io.lockservice.client.sim;

import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.Listener;
import io.lockservice.LockOption;
import io.lockservice.Subscription;
import io.lockservice.api.Reply;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Candidates that advertise their program's instance, and programs that follow the leader's tag. After each step of the replica, a lookup
 * finds at most the instance of the lock's holder. No listener receives two leaders, and in the calm every listener has the cell's leader.
 */
final class AdvertisedLeaderRounds implements Rounds, ServiceElectionRounds.Extension {
    private static final String NAME = Cell.ROOT + "/advertised";
    private static final String SERVICE = "ledger";
    private static final String TAG = "leader";

    private final World world;
    private final ServiceElectionRounds election;
    private final List<Follower> followers = new ArrayList<>();

    AdvertisedLeaderRounds(World world) {
        this.world = world;
        this.election = new ServiceElectionRounds(world, NAME, this);
        World.PROGRAMS.forEach(this::register);
        world.cell.afterEachStep(this::expectOnlyTheHolder);
    }

    /** Tries until the instance exists, because the cell may stop meanwhile. */
    private void register(String id) {
        if (!isRegistered(id)) {
            world.cell.putInstance(SERVICE, id);
            world.after(1_000, () -> register(id));
        }
    }

    private boolean isRegistered(String id) {
        return world.cell.stat(Cell.ROOT + "/services/" + SERVICE + "/" + id) != null;
    }

    @Override
    public List<LockOption> options(Program program) {
        return List.of(LockOption.note(program.name), LockOption.advertise(SERVICE, program.name));
    }

    @Override
    public void leads(Program program, Hold hold) {
        List<String> tagged = world.cell.tagged(SERVICE, TAG);
        if (tagged != null && isRegistered(program.name) && world.cell.isGranted(NAME, hold.token())) {
            world.trace.expect(tagged.contains(program.name), () -> program.name + " leads without its tag");
        }
    }

    private void expectOnlyTheHolder() {
        List<String> tagged = world.cell.tagged(SERVICE, TAG);
        if (tagged != null && !tagged.isEmpty()) {
            List<String> holders = holders();
            world.trace.expect(
                    tagged.equals(holders), () -> "a lookup finds " + tagged + " while the lock is held by " + holders);
        }
    }

    /** The note of a hold is the id of its instance. */
    private List<String> holders() {
        return world.cell.lock(NAME).holders().stream().map(Reply.Holder::note).toList();
    }

    @Override
    public Future<?> round(Program program, String strand) {
        if (program.random.percent(65)) {
            return election.round(program, strand);
        }
        Service service = program.service();
        Follower follower = new Follower(service);
        return program.inThread(thread -> {
            Subscription following = service.call(
                    () -> service.api.follow(SERVICE, follower, TAG),
                    () -> service.api.async().follow(SERVICE, follower, TAG));
            followers.add(follower);
            try (following) {
                thread.await(program.stand());
            } finally {
                followers.remove(follower);
            }
        });
    }

    @Override
    public void expectSettled() {
        election.expectSettled();
        List<String> holders = holders();
        for (Follower each : followers) {
            world.trace.expect(
                    each.service.isClosing() || each.shown.equals(holders),
                    () -> each.service.program.name + " routes to " + each.shown + " instead of " + holders);
        }
    }

    private final class Follower implements Listener<List<Endpoint>> {
        private final Service service;
        private List<String> shown = List.of();

        Follower(Service service) {
            this.service = service;
        }

        @Override
        public void changed(List<Endpoint> leaders) {
            shown = leaders.stream().map(Endpoint::id).toList();
            world.trace.tell(service.program.name, "routes to " + shown);
            world.trace.expect(leaders.size() <= 1, () -> "a listener receives two leaders: " + leaders);
        }
    }
}
