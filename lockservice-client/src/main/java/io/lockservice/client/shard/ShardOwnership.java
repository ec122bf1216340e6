package io.lockservice.client.shard;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.election.Leader;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.zip.CRC32;

/**
 * Splits a fixed number of shards among the programs that are alive. Each member gets its share by weight, and as few shards as
 * possible move when a member joins, leaves or changes its weight.
 *
 * <p>Each shard is a {@link LeaderElection}, with the same guarantees: it has at most one owner, each owner has a larger token than the
 * last, and an owner is told to stop before the next one starts. A member uses one session for all its shards. If the session expires, the
 * member joins again with a new one.
 *
 * <p>Thread-safe. Futures complete as {@link LockServiceClient} describes.
 *
 * <p>The directory passed to {@link #join} has these nodes:
 *
 * <ul>
 *   <li>{@code group/members/ID}: ephemeral, such as {@code {"shards":64,"weight":1}};
 *   <li>{@code group/plan}: who should own each shard, such as {@code {"owners":["host-a","host-b"]}};
 *   <li>{@code shards/NUMBER}: the shard's lock. Only its holder owns the shard, so an outdated plan cannot cause two owners.
 * </ul>
 */
public final class ShardOwnership implements AutoCloseable {
    /**
     * The largest number of shards. It limits the number of threads: a single remaining member owns all shards, and runs a thread for each.
     */
    public static final int MAX_SHARDS = 1_024;

    private final LockServiceClient client;
    private final Elections elections;
    private final ShardMember member;
    private final Future<Void> joined;

    private ShardOwnership(LockServiceClient client, Elections elections, ShardMember member) {
        this.client = client;
        this.elections = elections;
        this.member = member;
        this.joined = client.loop().call(member::join);
    }

    /**
     * Joins the group of shard owners. This program stays a member until the returned object or {@code client} is closed. Returns at
     * once, and keeps trying while the cell does not answer or another program has the same id.
     *
     * @param directory the same for all members, and used for nothing else
     * @param shards how many shards there are, 1 to {@link #MAX_SHARDS}; the same for all members
     * @throws IllegalArgumentException if a name or the number of shards is not valid
     * @throws IllegalStateException if {@code client} is closed
     */
    public static ShardOwnership join(
            LockServiceClient client, String directory, int shards, ShardOwner owner, ShardOptions options) {
        return joinWith(client, directory, shards, Elections.of(owner, options.election()), options, _ -> false);
    }

    /**
     * The same with elections that the caller runs. The member leaves after a failure that {@code isFinal}.
     *
     * @hidden
     */
    public static ShardOwnership joinWith(
            LockServiceClient client,
            String directory,
            int shards,
            ShardElection.Starter starter,
            ShardOptions options,
            Predicate<Throwable> isFinal) {
        checkShards(shards);
        Layout layout = layoutOf(directory);
        Checked.nodeName("a member", layout.members() + "/" + options.id());
        client.checkOpen();
        Elections elections = new Elections(layout, starter);
        return new ShardOwnership(
                client, elections, new ShardMember(client, layout, shards, options, elections, isFinal));
    }

    /** Asks the cell who owns a shard; empty if nobody does at the moment. The caller need not be a member. */
    public static Future<Optional<Leader>> ownerOf(LockServiceClient client, String directory, int shard) {
        return LeaderElection.currentLeader(client, layoutOf(directory).lock(shard));
    }

    /** The shard of a key: the CRC-32 of its UTF-8 bytes modulo {@code shards}, which any language can compute. */
    public static int shardOf(String key, int shards) {
        checkShards(shards);
        CRC32 crc = new CRC32();
        crc.update(key.getBytes(StandardCharsets.UTF_8));
        return (int) (crc.getValue() % shards);
    }

    /**
     * Returns a future that completes when this program has become a member. The program gets its shards later, when their previous owners
     * release them.
     *
     * @return a future that fails with {@code shards-differ} if the directory was set up with a different number of shards. In that case
     *     the program does not join
     */
    public Future<Void> joined() {
        return client.loop().call(() -> joined);
    }

    /**
     * Returns the shards that this program owns now. Each call checks the lease against the local clock, so the result is correct even
     * right after a pause of the process.
     */
    public SortedMap<Integer, Leadership> owned() {
        return elections.owned();
    }

    /** Returns this program's ownership of one shard at this moment; empty if the program does not own the shard. */
    public Optional<Leadership> leadership(int shard) {
        return elections.leadership(shard);
    }

    /**
     * Changes this member's weight, 0 to 65,535. Keeps trying while the cell does not answer.
     *
     * @return a future that completes when the shard assignment reflects the new weight, and this program has stopped working on the shards
     *     that it gives up. Do not wait for this future in a {@link ShardOwner} callback
     */
    public Future<Void> setWeight(int weight) {
        ShardOptions.checkWeight(weight);
        return client.loop().call(() -> member.setWeight(weight));
    }

    /** Gives up all shards but stays a member: the same as {@code setWeight(0)}. Set a positive weight to get shards again. */
    public Future<Void> drain() {
        return setWeight(0);
    }

    /** Gives up all shards and leaves. Completes when the work has stopped and the session is closed. */
    public Future<Void> shutdown() {
        return client.loop().call(member::leave);
    }

    /**
     * Starts {@link #shutdown}, and waits for it as long as the work may take to stop. If called on an event loop or from a {@link ShardOwner} callback,
     * it starts the shutdown and returns at once.
     */
    @Override
    public void close() {
        client.closing().closeWithCallbacks("the ownership of the shards", member::leave);
    }

    private static Layout layoutOf(String directory) {
        return new Layout(Checked.nodeName("a directory of shards", directory));
    }

    private static void checkShards(int shards) {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException("the number of shards must be 1 to " + MAX_SHARDS + ", not " + shards);
        }
    }
}
