package io.lockservice.client.sim;

import io.lockservice.client.election.Leadership;
import io.lockservice.client.shard.ShardOptions;
import io.lockservice.client.shard.ShardOwner;
import io.lockservice.client.shard.ShardOwnership;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Members that join, change their weight, and leave. In the calm every shard has one owner. */
final class ShardRounds implements Rounds {
    private static final String DIRECTORY = Cell.ROOT + "/queues";
    private static final int SHARDS = 4;

    private final World world;
    private final Map<ShardOwnership, Program> members = new LinkedHashMap<>();

    ShardRounds(World world) {
        this.world = world;
    }

    @Override
    public int maxStrands() {
        return 1;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        List<Terms> terms = IntStream.range(0, SHARDS)
                .mapToObj(shard -> new Terms(program, "shard " + shard))
                .toList();
        ShardOwner owner = new ShardOwner() {
            @Override
            public void acquired(int shard, Leadership leadership) {
                terms.get(shard).begin(leadership);
            }

            @Override
            public void revoked(int shard) {
                terms.get(shard).end();
            }
        };
        ShardOwnership member = ShardOwnership.join(
                program.client,
                DIRECTORY,
                SHARDS,
                owner,
                ShardOptions.named(program.name).withSession(program.options));
        members.put(member, program);
        world.beliefs.interest(program.name, DIRECTORY + "/group", () -> members.containsKey(member));
        program.watchEndless("joining", member.joined());
        return program.work(10_000)
                .compose(ignored -> {
                    program.watchEndless("changing the weight", member.setWeight(program.random.between(1, 3)));
                    return program.stand();
                })
                .compose(ignored -> {
                    members.remove(member);
                    return program.watch("leaving", member.shutdown());
                })
                .onSuccess(left -> terms.forEach(Terms::expectStopped));
    }

    @Override
    public void expectSettled() {
        List<Integer> owned = members.keySet().stream()
                .flatMap(member -> member.owned().keySet().stream())
                .toList();
        boolean isWanted = !members.values().stream().allMatch(Program::isClosed);
        world.trace.expect(owned.size() == (isWanted ? SHARDS : 0), () -> "only the shards " + owned + " have owners");
    }
}
