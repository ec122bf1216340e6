package io.lockservice.zookeeper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.jspecify.annotations.Nullable;

/** Draws requests about a tree that is small, so that many of them meet. */
final class RandomRequests {
    private static final List<String> COMPONENTS = List.of("a", "b", "é d");
    private static final List<String> BAD_PATHS = List.of("/a/", "a", "/a//b", "/a/./b", "/a/..", "/a/\u0001");

    private final SplittableRandom random;
    private final List<String> sequential = new ArrayList<>();

    /** {@code reply} is the record into which the reply is read; null if it has no body. */
    record Drawn(int op, @Nullable Record request, @Nullable Supplier<Record> reply) {
        @Override
        public String toString() {
            return op + " "
                    + (request instanceof MultiOperationRecord multi
                            ? StreamSupport.stream(multi.spliterator(), false)
                                    .map(part -> part.getType() + " " + part.toRequestRecord())
                                    .toList()
                            : request);
        }
    }

    RandomRequests(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Lets later requests name a node whose name the server has chosen. */
    void created(String path) {
        if (Character.isDigit(path.charAt(path.length() - 1))) {
            sequential.add(path);
        }
    }

    /** The node is gone, or never was. */
    void deleted(String path) {
        sequential.remove(path);
    }

    /** The login of the user with this number. */
    static AuthPacket login(int user) {
        return new AuthPacket(0, "digest", ("user" + user + ":secret").getBytes(StandardCharsets.UTF_8));
    }

    Drawn next() {
        String path = path();
        boolean watches = random.nextBoolean();
        return switch (random.nextInt(24)) {
            case 0, 1 ->
                new Drawn(
                        OpCode.create, new CreateRequest(path, data(), acl(), random.nextInt(4)), CreateResponse::new);
            case 2, 3 ->
                new Drawn(
                        OpCode.create2,
                        new CreateRequest(path, data(), acl(), random.nextInt(2)),
                        Create2Response::new);
            case 4 ->
                new Drawn(
                        OpCode.createContainer,
                        new CreateRequest(path, data(), acl(), CreateMode.CONTAINER.toFlag()),
                        Create2Response::new);
            case 5, 6, 7, 8 -> new Drawn(OpCode.delete, new DeleteRequest(path, version()), null);
            case 9, 10 -> new Drawn(OpCode.setData, new SetDataRequest(path, data(), version()), SetDataResponse::new);
            case 11 -> new Drawn(OpCode.exists, new ExistsRequest(path, watches), ExistsResponse::new);
            case 12 -> new Drawn(OpCode.getData, new GetDataRequest(path, watches), GetDataResponse::new);
            case 13 -> new Drawn(OpCode.getChildren, new GetChildrenRequest(path, watches), GetChildrenResponse::new);
            case 14 ->
                new Drawn(OpCode.getChildren2, new GetChildren2Request(path, watches), GetChildren2Response::new);
            case 15 -> new Drawn(OpCode.getACL, new GetACLRequest(path), GetACLResponse::new);
            case 16 -> new Drawn(OpCode.setACL, new SetACLRequest(path, acl(), version()), SetACLResponse::new);
            case 17, 18, 19 -> multi(this::write);
            case 20 -> multi(() -> random.nextBoolean() ? Op.getData(path()) : Op.getChildren(path()));
            default -> rare(path);
        };
    }

    private Drawn rare(String path) {
        return switch (random.nextInt(9)) {
            case 8 -> new Drawn(OpCode.ping, null, null);
            case 0 ->
                new Drawn(OpCode.addWatch, new AddWatchRequest(goodPath(), random.nextInt(2)), ErrorResponse::new);
            case 1, 2, 3 ->
                new Drawn(OpCode.removeWatches, new RemoveWatchesRequest(path, 1 + random.nextInt(5)), null);
            case 4 -> new Drawn(OpCode.checkWatches, new CheckWatchesRequest(path, 1 + random.nextInt(5)), null);
            case 5 ->
                new Drawn(
                        OpCode.getAllChildrenNumber,
                        new GetAllChildrenNumberRequest(path),
                        GetAllChildrenNumberResponse::new);
            case 6 -> new Drawn(OpCode.getEphemerals, new GetEphemeralsRequest(goodPath()), GetEphemeralsResponse::new);
            default -> new Drawn(OpCode.sync, new SyncRequest(path), SyncResponse::new);
        };
    }

    private Drawn multi(Supplier<Op> part) {
        MultiOperationRecord multi = new MultiOperationRecord(
                Stream.generate(part).limit(1 + random.nextInt(4)).toList());
        return new Drawn(
                multi.getOpKind() == Op.OpKind.READ ? OpCode.multiRead : OpCode.multi, multi, MultiResponse::new);
    }

    private Op write() {
        return switch (random.nextInt(5)) {
            case 0, 1 -> Op.create(path(), data(), acl(), random.nextInt(4) == 0 ? 2 : random.nextInt(2));
            case 2 -> Op.delete(path(), version());
            case 3 -> Op.setData(path(), data(), version());
            default -> Op.check(path(), version());
        };
    }

    private String path() {
        return random.nextInt(100) == 0 ? BAD_PATHS.get(random.nextInt(BAD_PATHS.size())) : goodPath();
    }

    String goodPath() {
        if (!sequential.isEmpty() && random.nextInt(4) == 0) {
            return sequential.get(random.nextInt(sequential.size()));
        }
        StringBuilder path = new StringBuilder();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            path.append('/').append(COMPONENTS.get(random.nextInt(COMPONENTS.size())));
        }
        return random.nextInt(50) == 0 ? "/" : path.toString();
    }

    private byte @Nullable [] data() {
        byte[] data = new byte[random.nextInt(4)];
        random.nextBytes(data);
        return random.nextInt(5) == 0 ? null : data;
    }

    private int version() {
        return random.nextInt(3) == 0 ? random.nextInt(3) : -1;
    }

    /** Somebody may always change an ACL again, so that the tree does not freeze. */
    private List<ACL> acl() {
        Id own = new Id("auth", "");
        return switch (random.nextInt(30)) {
            case 0 -> List.of(new ACL(random.nextInt(32) | ZooDefs.Perms.ADMIN, Ids.ANYONE_ID_UNSAFE));
            case 1 -> List.of(new ACL(ZooDefs.Perms.ALL, own));
            case 2 -> List.of(new ACL(random.nextInt(32), Ids.ANYONE_ID_UNSAFE), new ACL(ZooDefs.Perms.ALL, own));
            case 3 -> random.nextBoolean() ? List.of() : List.of(new ACL(ZooDefs.Perms.ALL, new Id("unknown", "x")));
            default -> Ids.OPEN_ACL_UNSAFE;
        };
    }
}
