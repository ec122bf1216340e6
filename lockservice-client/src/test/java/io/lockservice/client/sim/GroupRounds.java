package io.lockservice.client.sim;

import io.lockservice.client.coordination.GroupMembership;
import io.lockservice.client.coordination.Member;
import io.lockservice.client.coordination.MemberListener;
import io.lockservice.client.coordination.MemberWatch;
import io.lockservice.client.coordination.Membership;
import io.lockservice.client.coordination.StandingMembership;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Members that compete for two ids, members that join again by themselves, and watches. In the calm a watch knows the group. */
final class GroupRounds implements Rounds {
    private static final String DIRECTORY = Cell.ROOT + "/group";

    private final World world;
    private final Set<Runnable> expectations = new LinkedHashSet<>();
    private int versions;

    GroupRounds(World world) {
        this.world = world;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        GroupMembership group = GroupMembership.of(program.client, DIRECTORY);
        return switch (program.random.between(1, 3)) {
            case 1 -> join(program, group);
            case 2 -> keepJoined(program, group, strand);
            default -> watch(program, group);
        };
    }

    @Override
    public void expectSettled() {
        expectations.forEach(Runnable::run);
    }

    private Future<?> join(Program program, GroupMembership group) {
        String id = "shared" + program.random.between(1, 2);
        return program.session()
                .compose(session -> program.watch("joining as " + id, group.join(session, id, nextData())))
                .compose(membership -> {
                    believe(program, membership);
                    program.watch("publishing", membership.setData(nextData()));
                    return program.work().compose(ignored -> program.watch("leaving", membership.leave()));
                });
    }

    private Future<?> keepJoined(Program program, GroupMembership group, String id) {
        StandingMembership standing =
                group.keepJoined(id, nextData(), program.options, joined -> believe(program, joined));
        return stand(
                        program,
                        () -> world.trace.expect(standing.membership().isPresent(), () -> id + " has not joined again"))
                .compose(ignored -> program.watch("leaving for good", standing.shutdown()));
    }

    private Future<?> watch(Program program, GroupMembership group) {
        Map<String, String> seen = new TreeMap<>();
        MemberWatch watch = group.watch(new MemberListener() {
            @Override
            public void joined(Member member) {
                world.trace.expect(
                        seen.put(member.id(), member.data().toString()) == null, () -> member + " has joined twice");
            }

            @Override
            public void left(Member member) {
                world.trace.expect(seen.remove(member.id()) != null, () -> member + " has left, but had not joined");
            }

            @Override
            public void changed(Member member) {
                world.trace.expect(
                        seen.put(member.id(), member.data().toString()) != null, () -> member + " had not joined");
            }
        });
        return stand(
                        program,
                        () -> world.trace.expect(
                                seen.equals(world.cell.texts(DIRECTORY)),
                                () -> "a watch of " + program.name + " sees " + seen + " instead of "
                                        + world.cell.texts(DIRECTORY)))
                .compose(ignored -> program.watch("closing the watch", watch.shutdown()));
    }

    private Future<Void> stand(Program program, Runnable expectation) {
        expectations.add(expectation);
        return program.stand().andThen(ignored -> expectations.remove(expectation));
    }

    private void believe(Program program, Membership membership) {
        world.beliefs.node(program.name, DIRECTORY + "/" + membership.id(), membership::isMember);
    }

    private Buffer nextData() {
        return Buffer.buffer("version " + ++versions);
    }
}
