package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one server, and writes each outcome in a form that is the same for all servers. A revision becomes the number of the
 * request that made it, and a session becomes its place among the sessions.
 */
final class Transcriber implements AutoCloseable {
    static final int CLIENTS = 3;
    private static final int TIMEOUT_MS = 600_000;

    private final String server;
    private final List<Wire> clients = new ArrayList<>();
    private final List<Long> sessions = new ArrayList<>();
    private final TreeMap<Long, Integer> stepByRevision = new TreeMap<>();
    private final TreeMap<Long, Integer> changes = new TreeMap<>(Map.of(0L, -1));
    private final List<String> created = new ArrayList<>();
    private int step;

    Transcriber(String server) throws IOException {
        this.server = server;
        for (int client = 0; client < CLIENTS; client++) {
            clients.add(open(client));
        }
    }

    private Wire open(int client) throws IOException {
        Wire wire = Wire.open(server, TIMEOUT_MS);
        sessions.add(wire.session().getSessionId());
        login(client, wire);
        note(wire.call(OpCode.sync, new SyncRequest("/")));
        return wire;
    }

    /** The first client has no login. */
    private String login(int client, Wire wire) throws IOException {
        return client == 0 ? "" : header(wire.call(OpCode.auth, RandomRequests.login(client)), false);
    }

    private void note(Wire.Frame reply) {
        if (reply.header().getZxid() > 0) {
            stepByRevision.putIfAbsent(reply.header().getZxid(), step);
        }
        step++;
    }

    /** The result and the zxid. A change must have a zxid above all earlier ones. */
    private String header(Wire.Frame reply, boolean isChange) {
        long zxid = reply.header().getZxid();
        if (isChange) {
            assertTrue(zxid > stepByRevision.lastKey());
            changes.put(zxid, step);
        }
        note(reply);
        return reply.code() + " at " + zxid(zxid);
    }

    /** ZooKeeper spends zxids on requests that change nothing, so only the last change before a zxid counts. */
    private String zxid(long zxid) {
        return zxid <= 0
                ? Long.toString(zxid)
                : "change " + Objects.requireNonNull(changes.floorEntry(zxid)).getValue();
    }

    /** Servers may order the notifications of one change as they like. */
    private String notifications(Wire wire) {
        return " after "
                + sorted(wire.takeWithZxids().stream()
                        .map(each -> each.text() + " at " + zxid(each.zxid()))
                        .toList());
    }

    private static String end(Wire wire) throws IOException {
        return wire.replyOrEnd() ? ", and a reply" : ", and the end";
    }

    private ConnectRequest resumption(int client, long zxid) {
        ConnectResponse session = clients.get(client).session();
        return new ConnectRequest(0, zxid, TIMEOUT_MS, session.getSessionId(), session.getPasswd(), false);
    }

    private String refusal(ConnectRequest request) throws IOException {
        try (Wire wire = Wire.open(server, request)) {
            return "EXPIRED " + wire.session() + end(wire);
        } catch (EOFException | SocketException refused) {
            return "REFUSED without a reply";
        }
    }

    /** Closes the session of a client, tries to resume it, and gives the client a new one. */
    String renew(int client) throws IOException {
        Wire old = clients.get(client);
        String outcome = header(old.call(OpCode.closeSession, null), true) + notifications(old) + end(old) + ", then "
                + refusal(resumption(client, 0));
        old.close();
        clients.set(client, open(client));
        return outcome;
    }

    String leave(int client) throws IOException {
        clients.get(client).leave();
        return "LEFT ";
    }

    String unknown(int client, int op) throws IOException {
        Wire wire = clients.get(client);
        // A real request first, so that both servers have sent the notifications that are due.
        note(wire.call(OpCode.ping, null));
        return header(wire.call(op, null), false) + notifications(wire) + end(wire);
    }

    String wrongPassword(int client) throws IOException {
        ConnectRequest request = resumption(client, 0);
        request.setPasswd(new byte[16]);
        return refusal(request);
    }

    String laterZxid(int client, boolean isNew) throws IOException {
        ConnectRequest request = resumption(client, stepByRevision.lastKey() + 1_000);
        request.setSessionId(isNew ? 0 : request.getSessionId());
        return refusal(request);
    }

    String negotiate(int timeoutMs) throws IOException {
        try (Wire wire = Wire.open(server, timeoutMs)) {
            return "GRANTED " + wire.session().getTimeOut() + ", " + header(wire.call(OpCode.closeSession, null), true);
        }
    }

    /** As a client that restores its watches from the highest zxid that it has seen. Its old connection may still be open. */
    String reconnect(int client, List<List<String>> watches) throws IOException {
        Wire old = clients.get(client);
        Wire wire = Wire.open(server, resumption(client, old.highestZxid()));
        assertEquals(old.session(), wire.session());
        clients.set(client, wire);
        long seen = old.highestZxid();
        String before = end(old) + ", login " + login(client, wire);
        old.close();
        Wire.Frame reply = wire.call(
                OpCode.setWatches2,
                new SetWatches2(
                        Math.max(seen, wire.highestZxid()),
                        watches.get(0),
                        watches.get(1),
                        watches.get(2),
                        watches.get(3),
                        watches.get(4)));
        return "RESTORED " + header(reply, false) + notifications(wire) + before;
    }

    /** The paths that requests have created since the last call. */
    List<String> takeCreated() {
        List<String> all = List.copyOf(created);
        created.clear();
        return all;
    }

    /** The reply, and the notifications that came before it. */
    String outcome(int client, RandomRequests.Drawn drawn) throws IOException {
        Wire wire = clients.get(client);
        Wire.Frame reply = wire.call(drawn.op(), drawn.request());
        Supplier<Record> type = drawn.reply();
        Record body = reply.code() != Code.OK || type == null ? null : reply.as(type.get());
        String header = header(reply, reply.code() == Code.OK && isChange(drawn.op(), body));
        return header + (body == null ? "" : " " + text(body)) + notifications(wire);
    }

    private static boolean isChange(int op, @Nullable Record reply) {
        if (reply instanceof MultiResponse multi) {
            return multi.getResultList().stream().anyMatch(part -> isChange(part.getType(), null));
        }
        return Set.of(
                        OpCode.create,
                        OpCode.create2,
                        OpCode.createContainer,
                        OpCode.delete,
                        OpCode.setData,
                        OpCode.setACL)
                .contains(op);
    }

    private String text(Object reply) {
        return switch (reply) {
            case MultiResponse multi ->
                multi.getResultList().stream()
                        .map(part -> part.getType() + ":" + text(part))
                        .toList()
                        .toString();
            case CreateResponse made -> made(made.getPath(), null);
            case Create2Response made -> made(made.getPath(), made.getStat());
            case OpResult.CreateResult made -> made(made.getPath(), made.getStat());
            case SetDataResponse set -> text(set.getStat());
            case OpResult.SetDataResult set -> text(set.getStat());
            case SetACLResponse set -> text(set.getStat());
            case ExistsResponse node -> text(node.getStat());
            case GetDataResponse node -> Arrays.toString(node.getData()) + text(node.getStat());
            case OpResult.GetDataResult node -> Arrays.toString(node.getData()) + text(node.getStat());
            case GetACLResponse node -> node.getAcl() + text(node.getStat());
            case GetChildrenResponse list -> sorted(list.getChildren());
            case GetChildren2Response list -> sorted(list.getChildren()) + text(list.getStat());
            case OpResult.GetChildrenResult list -> sorted(list.getChildren());
            case GetEphemeralsResponse list -> sorted(list.getEphemerals());
            case OpResult.ErrorResult error -> Code.get(error.getErr()).toString();
            case Stat stat -> text(stat);
            case OpResult _ -> "";
            default -> reply.toString();
        };
    }

    private String made(String path, @Nullable Stat stat) {
        created.add(path);
        return path + (stat == null ? "" : text(stat));
    }

    private String text(Stat stat) {
        assertTrue(stat.getCtime() <= stat.getMtime(), stat::toString);
        return String.format(
                Locale.ROOT,
                "{czxid %d, mzxid %d, pzxid %d, version %d, cversion %d, aversion %d, owner %d, length %d, children %d}",
                stepOf(stat.getCzxid()),
                stepOf(stat.getMzxid()),
                stepOf(stat.getPzxid()),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                stat.getEphemeralOwner() == 0 ? 0 : 1 + sessions.indexOf(stat.getEphemeralOwner()),
                stat.getDataLength(),
                stat.getNumChildren());
    }

    private int stepOf(long revision) {
        return Objects.requireNonNull(stepByRevision.ceilingEntry(revision), "no reply is older than what it shows")
                .getValue();
    }

    private static String sorted(List<String> texts) {
        return texts.stream().sorted().toList().toString();
    }

    @Override
    public void close() throws IOException {
        for (Wire each : clients) {
            each.close();
        }
    }
}
