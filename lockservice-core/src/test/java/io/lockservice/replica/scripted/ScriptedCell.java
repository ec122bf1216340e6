package io.lockservice.replica.scripted;

import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.paxos.PaxosMessageCodec;
import io.lockservice.replica.CellId;
import io.lockservice.replica.CellIdentity;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A cell of production replicas in one thread. Time, clocks, disks and the network do what the test says and nothing else, so
 * a test has the same outcome each time. A message takes 1 ms, a sync of the journal ends with the step that began it.
 *
 * <pre>
 * ScriptedCell cell = new ScriptedCell(3);
 * cell.replica(2).set(PAXOS_LEASE_MS, 10_000);
 * cell.startAll();
 * ScriptedReplica leader = cell.leader();
 * leader.write("color", "blue");
 * cell.separate(leader.id());
 * cell.run(2_000);
 * </pre>
 */
public final class ScriptedCell {
    /** In the names of its files: {@code /ls/scripted/...}. */
    public static final String NAME = "scripted";

    private static final long PATIENCE_MS = 60_000;

    private final Map<Integer, ScriptedReplica> replicas = new TreeMap<>();
    private final Configuration initialMembers;
    private List<Sent> network = new ArrayList<>();
    private Predicate<Sent> delivered = any -> true;
    private long nowMs;

    /**
     * A message under way.
     *
     * @param from its sender
     * @param data the incarnation of the sender's data
     * @param version that the sender runs
     * @param to its receiver
     */
    public record Sent(int from, long data, CellId cellId, int version, int to, Message message) {}

    /** A cell of replicas 1 to {@code founderCount}. It is founded once all of them have been started. */
    public ScriptedCell(int founderCount) {
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= founderCount; id++) {
            members.add(new Member(id, 0, true, "host-" + id, 1, 1));
        }
        initialMembers = new Configuration(members);
        initialMembers.ids().forEach(id -> replicas.put(id, new ScriptedReplica(this, id, initialMembers)));
    }

    /** One of the founders, or one that came later. */
    public ScriptedReplica replica(int id) {
        ScriptedReplica replica = replicas.get(id);
        if (replica == null) {
            throw new IllegalArgumentException("there is no replica " + id);
        }
        return replica;
    }

    /** Adds a replica with an empty disk that is in no cell. It joins once a request has added it to the cell. */
    public ScriptedReplica newcomer(int id) {
        ScriptedReplica newcomer = new ScriptedReplica(this, id, initialMembers.unfounded());
        replicas.put(id, newcomer);
        return newcomer;
    }

    /** All replicas, by id. */
    public List<ScriptedReplica> replicas() {
        return List.copyOf(replicas.values());
    }

    /** Starts all replicas that are not running. */
    public void startAll() {
        replicas().stream().filter(each -> !each.isRunning()).forEach(ScriptedReplica::start);
    }

    /** From now on only these messages arrive; the others are lost. */
    public void deliverOnly(Predicate<Sent> which) {
        delivered = which;
    }

    /** Repairs the network. */
    public void deliverAll() {
        delivered = any -> true;
    }

    /** Messages between these replicas and all others are lost. */
    public void separate(Integer... ids) {
        Set<Integer> some = Set.of(ids);
        deliverOnly(sent -> some.contains(sent.from()) == some.contains(sent.to()));
    }

    /** True time in milliseconds since the beginning of the test; clocks may show another. */
    public long nowMs() {
        return nowMs;
    }

    /** Advances the time. */
    public void run(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            nowMs++;
            List<Sent> arriving = network;
            network = new ArrayList<>();
            arriving.stream().filter(delivered).forEach(this::deliver);
            for (ScriptedReplica replica : replicas()) {
                replica.pass(1);
                replica.step();
            }
        }
    }

    /** Advances the time without a step, as if all processes were paused. */
    public void skip(long ms) {
        nowMs += ms;
        replicas().forEach(replica -> replica.pass(ms));
    }

    /** Advances the time until {@code condition} holds. Fails after a minute. */
    public void runUntil(BooleanSupplier condition) {
        for (long end = nowMs + PATIENCE_MS; !condition.getAsBoolean(); run(1)) {
            if (nowMs >= end) {
                throw new AssertionError("what the test waits for has not come within a minute of the cell's time");
            }
        }
    }

    /** Advances the time until a replica can answer linearizable reads alone, and returns that replica. */
    public ScriptedReplica leader() {
        runUntil(() -> replicas().stream().anyMatch(ScriptedReplica::servesAlone));
        return replicas().stream()
                .filter(ScriptedReplica::servesAlone)
                .findFirst()
                .orElseThrow();
    }

    void send(Sent sent) {
        network.add(sent);
    }

    private void deliver(Sent sent) {
        ScriptedReplica to = replicas.get(sent.to());
        CellIdentity.Sender sender = new CellIdentity.Sender(sent.from(), sent.data(), sent.cellId());
        if (to != null
                && to.isRunning()
                && to.running().identity().judge(sender, List.of(sent.message())) == CellIdentity.Verdict.ADMIT) {
            to.give(new Input.Received(sent.from(), sent.data(), sent.version(), asReceived(sent.message())));
        }
    }

    private Message asReceived(Message message) {
        if (!(message instanceof Message.Consensus consensus)) {
            return message;
        }
        WireWriter out = new WireWriter();
        PaxosMessageCodec.write(consensus.message(), out);
        return new Message.Consensus(PaxosMessageCodec.read(new WireReader(out.toBytes())));
    }
}
