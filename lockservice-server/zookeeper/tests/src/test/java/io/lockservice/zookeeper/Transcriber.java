package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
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
    private final List<String> created = new ArrayList<>();
    private int step;

    Transcriber(String server) throws IOException {
        this.server = server;
        for (int client = 0; client < CLIENTS; client++) {
            clients.add(open(client));
        }
    }

    /** The first client has no login. */
    private Wire open(int client) throws IOException {
        Wire wire = Wire.open(server, TIMEOUT_MS);
        sessions.add(wire.session().getSessionId());
        if (client > 0) {
            assertEquals(
                    Code.OK,
                    wire.call(OpCode.auth, RandomRequests.login(client)).code());
        }
        note(wire.call(OpCode.sync, new SyncRequest("/")));
        return wire;
    }

    private void note(Wire.Frame reply) {
        stepByRevision.putIfAbsent(reply.header().getZxid(), step++);
    }

    /** Closes the session of a client, and gives it a new one. */
    void renew(int client) throws IOException {
        try (Wire old = clients.get(client)) {
            note(old.call(OpCode.closeSession, null));
        }
        clients.set(client, open(client));
    }

    /** The paths that the last request has created. */
    List<String> created() {
        return created;
    }

    /** The reply, and the notifications that came before it. Servers may order those of one change as they like. */
    String outcome(int client, RandomRequests.Drawn drawn) throws IOException {
        created.clear();
        Wire wire = clients.get(client);
        Wire.Frame reply = wire.call(drawn.op(), drawn.request());
        note(reply);
        Supplier<Record> type = drawn.reply();
        String body = reply.code() != Code.OK || type == null ? "" : " " + text(reply.as(type.get()));
        return reply.code() + body + " after " + sorted(wire.takeNotifications());
    }

    private String text(Object reply) {
        if (reply instanceof MultiResponse multi) {
            return multi.getResultList().stream()
                    .map(part -> part.getType() + ":" + text(part))
                    .toList()
                    .toString();
        } else if (reply instanceof CreateResponse made) {
            return made(made.getPath(), null);
        } else if (reply instanceof Create2Response made) {
            return made(made.getPath(), made.getStat());
        } else if (reply instanceof OpResult.CreateResult made) {
            return made(made.getPath(), made.getStat());
        } else if (reply instanceof SetDataResponse set) {
            return text(set.getStat());
        } else if (reply instanceof OpResult.SetDataResult set) {
            return text(set.getStat());
        } else if (reply instanceof SetACLResponse set) {
            return text(set.getStat());
        } else if (reply instanceof ExistsResponse node) {
            return text(node.getStat());
        } else if (reply instanceof GetDataResponse node) {
            return Arrays.toString(node.getData()) + text(node.getStat());
        } else if (reply instanceof OpResult.GetDataResult node) {
            return Arrays.toString(node.getData()) + text(node.getStat());
        } else if (reply instanceof GetACLResponse node) {
            return node.getAcl() + text(node.getStat());
        } else if (reply instanceof GetChildrenResponse list) {
            return sorted(list.getChildren());
        } else if (reply instanceof GetChildren2Response list) {
            return sorted(list.getChildren()) + text(list.getStat());
        } else if (reply instanceof OpResult.GetChildrenResult list) {
            return sorted(list.getChildren());
        } else if (reply instanceof GetEphemeralsResponse list) {
            return sorted(list.getEphemerals());
        } else if (reply instanceof OpResult.ErrorResult error) {
            return Code.get(error.getErr()).toString();
        } else if (reply instanceof Stat stat) {
            return text(stat);
        }
        return reply instanceof OpResult ? "" : reply.toString();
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
