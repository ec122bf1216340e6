package io.lockservice.server.zookeeper;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.check.Check;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.zookeeper.RequestPipeline.PendingRequest;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.server.zookeeper.auth.ZnodeAcl;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameReader;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.OpCode;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.share.FairLimiter;
import io.lockservice.text.Utf8;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the requests of one client that need only this replica: reads, and those about watches. */
final class ReadProcessor {
    /** The data that a multi reads are copied at once. Java's client takes replies of 1 MiB unless it is told otherwise. */
    private static final int MAX_DATA_BYTES = 8 << 20;

    private static final int PAGE = 1_000;

    /** A stat, and the header of a reply or of its part. */
    private static final int RESULT_BYTES = 96;

    /** A request lists this many names without waiting for its turn. */
    private static final int FEW_NAMES = 32;

    /** The heap for a usual name that a list keeps, also after its node has gone. */
    private static final int NAME_BYTES = 120;

    /** Stands for a read that has to wait for the chunks of a large change, for room, or for its own next page. */
    private static final class Later extends RuntimeException {
        private static final long serialVersionUID = 1;

        Later() {
            super(null, null, false, false);
        }
    }

    private final ReplicaView replica;
    private final Znodes znodes;
    private final int mostParts;
    private final Caller caller;
    private final RequestPipeline client;
    private final String session;
    private final WatchManager.Watcher watcher;
    private final ReplyQueue.Claim replyRoom;

    /** The progress of a request that takes several turns of the event loop. */
    private int done;

    private String after = "";
    private final Map<String, ChildListing> listings = new HashMap<>();
    private List<String> ephemerals = new ArrayList<>(0);
    private long ephemeralBytes;
    private String ephemeralsAfter = "";
    private final FairLimiter.Part room;
    private int allowedNames = FEW_NAMES;
    private int wantedNames;
    private long listedNames;

    /** The most names for which this request has asked for room in vain. */
    private long mostListedNames;

    /** The length of the reply that is being made. */
    private long replyBytes;

    /** A part of a multi. */
    private record Part(int op, String path, boolean watches) {}

    ReadProcessor(
            PortContext port,
            RequestPipeline client,
            String session,
            WatchManager.Watcher watcher,
            ReplyQueue.Claim replyRoom) {
        this.replyRoom = replyRoom;
        this.replica = port.replica();
        this.znodes = port.znodes();
        this.mostParts = port.mostParts();
        this.caller = client.caller();
        this.room = caller.share(Limit.LIST_BYTES);
        this.client = client;
        this.session = session;
        this.watcher = watcher;
    }

    /** The reply to a request. If it is null, call this again soon with the same request. */
    @Nullable
    FrameWriter answer(int xid, int op, FrameReader in) {
        wantedNames = 0;
        replyBytes = 0;
        FrameWriter out = FrameWriter.reply(xid, ErrorCode.OK);
        try {
            answer(op, in, out);
        } catch (ErrorReply refusal) {
            client.log().refused(refusal);
            out = FrameWriter.reply(xid, refusal.code());
        } catch (Later later) {
            return null;
        } finally {
            allowedNames = FEW_NAMES;
        }
        replyRoom.release();
        done = 0;
        after = "";
        mostListedNames = 0;
        dropLists();
        return out;
    }

    private void answer(int op, FrameReader in, FrameWriter out) {
        switch (op) {
            case OpCode.EXISTS -> exists(in.text(), in.bool(), out);
            case OpCode.GET_DATA -> write(data(in.text(), in.bool()), out);
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 ->
                write(children(in.text(), in.bool(), op == OpCode.GET_CHILDREN_2), out);
            case OpCode.GET_ACL -> acl(in.text(), out);
            case OpCode.MULTI_READ -> write(multi(parts(in)), out);
            case OpCode.GET_ALL_CHILDREN_NUMBER -> out.int32(descendants(in.text()));
            case OpCode.GET_EPHEMERALS -> write(ephemerals(in.text()), out);
            case OpCode.ADD_WATCH -> {
                watcher.add(in.text(), in.int32() == 0 ? WatchManager.PERSISTENT : WatchManager.RECURSIVE);
                // Java's client drops the connection unless this reply has a body.
                out.int32(0);
            }
            case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
                findWatch(in.text(), in.int32(), op == OpCode.REMOVE_WATCHES);
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES_2 -> restoreWatches(in, op == OpCode.SET_WATCHES_2);
            case OpCode.WHO_AM_I -> client.logins().write(out);
            case OpCode.RECONFIG ->
                throw new ErrorReply(
                        ErrorCode.RECONFIG_DISABLED, Reason.UNSUPPORTED, "a cell has no reconfig; use lockctl members");
            default -> {
                client.endAfterReply(new Disconnect(
                        Reason.UNKNOWN_REQUEST,
                        "ZooKeeper 3.9 has no request of the type " + op + "; check the version of the client"));
                throw new ErrorReply(ErrorCode.UNIMPLEMENTED);
            }
        }
    }

    /** Writes a result if the {@link ReplyQueue} has room for it. */
    private void write(Consumer<FrameWriter> result, FrameWriter out) {
        if (replyBytes > Integer.MAX_VALUE - RESULT_BYTES * (mostParts + 1L)) {
            throw new ErrorReply(
                    ErrorCode.MARSHALLING_ERROR,
                    Reason.REPLY_SIZE,
                    "the protocol allows no response of more than 2 GiB; read the list page by page with lockctl ls");
        } else if (replyBytes >= ReplyQueue.SMALL_BYTES && !replyRoom.take(replyBytes)) {
            dropLists();
            throw new Later();
        }
        result.accept(out);
    }

    /** Whether the request waits for the memory of lists, after {@link #answer} has returned null. */
    boolean waitsForMemory() {
        return mostListedNames > 0 && listedNames == 0;
    }

    /** The reply of the cell, or null if the node does not exist. */
    private @Nullable Reply read(Request.Read request) {
        Reply reply = caller.readNow(new ClientCall(request, caller.principal(), session, null, null));
        if (reply == null) {
            throw new Later();
        }
        if (!(reply instanceof Reply.Failed failed)) {
            return reply;
        }
        if (failed.problem().code() == ProblemCode.NO_SUCH_NODE) {
            return null;
        }
        throw ErrorReply.reported(caller, failed.problem(), request);
    }

    private Reply.@Nullable Node find(String path, boolean content) {
        Name name = znodes.find(path);
        return name == null ? null : (Reply.Node) read(new Request.GetStat(name, content));
    }

    private Reply.Node readable(Reply.@Nullable Node node) {
        if (node == null) {
            throw new ErrorReply(ErrorCode.NO_NODE);
        } else if (!client.logins().may(ZnodeAcl.Permission.READ, node.stat())) {
            throw ErrorReply.reported(
                    caller,
                    ZnodeAcl.DENIED,
                    new Request.GetStat(new Name(node.stat().name()), false));
        }
        return node;
    }

    private void exists(String path, boolean watches, FrameWriter out) {
        Reply.Node node = find(path, false);
        if (node != null) {
            readable(node);
        }
        if (watches) {
            watcher.add(path, WatchManager.DATA);
        }
        Znodes.stat(out, readable(node).stat());
    }

    /** Makes all checks, and returns what writes the result. A multi needs to know the outcome first. */
    private Consumer<FrameWriter> data(String path, boolean watches) {
        Reply.Node node = readable(find(path, true));
        if (watches) {
            watcher.add(path, WatchManager.DATA);
        }
        replyBytes += RESULT_BYTES + node.stat().length();
        return out -> Znodes.stat(out.bytes(Znodes.data(node)), node.stat());
    }

    private Consumer<FrameWriter> children(String path, boolean watches, boolean withStat) {
        Stat stat = readable(find(path, false)).stat();
        ChildListing names = stat.childCount() == 0 ? null : list(stat);
        if (watches) {
            watcher.add(path, WatchManager.CHILDREN);
        }
        replyBytes += RESULT_BYTES;
        return out -> {
            if (names == null) {
                out.int32(0);
            } else {
                names.write(out);
            }
            if (withStat) {
                Znodes.stat(out, stat);
            }
        };
    }

    private ChildListing list(Stat directory) {
        ChildListing listing = listings.get(directory.name());
        int names = listing != null && listing.isRead() ? 0 : Math.min(directory.childCount(), ChildListing.AT_ONCE);
        if (names > allowedNames) {
            // A multi goes through all its parts again in each turn, so it must not need a turn for each.
            wantedNames = listings.isEmpty() ? names : ChildListing.AT_ONCE;
            throw new Later();
        }
        allowedNames -= names;
        if (listing == null) {
            takeRoom(directory.childCount());
            listing = new ChildListing(replica, new Name(directory.name()));
            listings.put(directory.name(), listing);
        }
        boolean isComplete =
                listing.advance(page -> (Reply.Children) Check.present(read(page), "the node is still there"));

        if (!isComplete) {
            wantedNames = ChildListing.AT_ONCE;
            throw new Later();
        }
        replyBytes += listing.bytes();
        return listing;
    }

    /** Long lists stay in the heap between turns. A request never waits for room while it has some, because others may wait for that. */
    private void takeRoom(int children) {
        listedNames += children;
        long bytes = (long) NAME_BYTES * Math.max(listedNames, mostListedNames);
        if (bytes > (long) NAME_BYTES * ChildListing.AT_ONCE && bytes > room.amount()) {
            room.giveAll();
            if (!room.take(bytes)) {
                mostListedNames = Math.max(listedNames, mostListedNames);
                dropLists();
                throw new Later();
            }
        }
    }

    /** How many names the request wants to read in a turn of its own, after {@link #answer} has returned null. 0 if it waits for something else. */
    int wantedNames() {
        return wantedNames;
    }

    /** The request has got that turn. */
    void allowNames() {
        // The directory may have grown meanwhile.
        allowedNames = Math.min(ChildListing.AT_ONCE, 2 * wantedNames);
    }

    /** Gives back the room of the lists. The request begins them again if it goes on. */
    void dropLists() {
        listings.clear();
        // A reply that is going out may still have the old list.
        ephemerals = ephemerals.isEmpty() ? ephemerals : new ArrayList<>(0);
        ephemeralBytes = 0;
        ephemeralsAfter = "";
        listedNames = 0;
        room.giveAll();
    }

    private void acl(String path, FrameWriter out) {
        Reply.Node node = find(path, false);
        boolean isAdmin = node != null && client.logins().may(ZnodeAcl.Permission.ADMIN, node.stat());
        Stat stat = (node != null && isAdmin ? node : readable(node)).stat();
        Znodes.stat(ZnodeAcl.of(Ledger.of(stat)).write(out, isAdmin), stat);
    }

    /** The parts of a multi that reads, up to the first that is too many. */
    private List<Part> parts(FrameReader in) {
        List<Part> parts = new ArrayList<>();
        while (parts.size() <= mostParts) {
            int op = WriteRequest.partOf(in);
            if (op == OpCode.ERROR) {
                break;
            } else if (op != OpCode.GET_DATA && op != OpCode.GET_CHILDREN) {
                throw new Disconnect(Reason.MALFORMED, "a multi that reads cannot have a part of type " + op);
            }
            parts.add(new Part(op, in.text(), in.bool()));
        }
        return parts;
    }

    /** As how many requests this one counts for the client's rate. */
    int cost(PendingRequest call) {
        return call.op() == OpCode.MULTI_READ ? Math.max(1, parts(call.body()).size()) : 1;
    }

    private Consumer<FrameWriter> multi(List<Part> parts) {
        if (parts.size() > mostParts) {
            throw ErrorReply.reported(caller, WriteRequest.TOO_LARGE, null);
        }
        List<Consumer<FrameWriter>> results = new ArrayList<>();
        long dataBytes = 0;
        for (Part part : parts) {
            long before = replyBytes;
            try {
                Consumer<FrameWriter> result = part.op() == OpCode.GET_DATA
                        ? data(part.path(), part.watches())
                        : children(part.path(), part.watches(), false);
                results.add(out -> result.accept(out.part(part.op())));
            } catch (ErrorReply refusal) {
                client.log().refused(refusal);
                results.add(out -> out.failedPart(refusal.code()));
            }
            dataBytes += part.op() == OpCode.GET_DATA ? replyBytes - before : 0;
            if (dataBytes > MAX_DATA_BYTES) {
                throw new ErrorReply(
                        ErrorCode.MARSHALLING_ERROR,
                        Reason.REPLY_SIZE,
                        "a multi reads more than 8 MiB of data, and no setting changes that limit; split it");
            }
        }
        return out -> {
            results.forEach(result -> result.accept(out));
            out.lastPart();
        };
    }

    /** Counts one page in each turn, because the tree may have millions of nodes. */
    private int descendants(String path) {
        Name name = new Name(readable(find(path, false)).stat().name());
        Reply.Descendants page = (Reply.Descendants) Check.present(
                read(new Request.ListDescendants(name, "", false, PAGE, after)), "the node is still there");
        done += page.descendants().size();
        if (page.next() != null) {
            after = page.next();
            throw new Later();
        }
        return done;
    }

    /** Reads one page in each turn. The session creates nothing meanwhile, because its requests have an order. */
    private Consumer<FrameWriter> ephemerals(String prefix) {
        Reply.SessionDetail page = (Reply.SessionDetail) Check.present(
                read(new Request.GetSession(session, ChildListing.AT_ONCE, ephemeralsAfter)), "a session is no node");
        takeRoom(page.ephemerals().size());
        for (String name : page.ephemerals()) {
            String path = znodes.path(name);
            if (path != null && (prefix.isBlank() || path.startsWith(prefix))) {
                ephemerals.add(name);
                ephemeralBytes += Integer.BYTES + Utf8.length(path);
            }
        }
        String next = Check.present(page.part(), "a page says where it ends").next();
        if (next != null) {
            ephemeralsAfter = next;
            throw new Later();
        }
        replyBytes += RESULT_BYTES + ephemeralBytes;
        List<String> names = ephemerals;
        return out -> out.texts(
                names.size(), ephemeralBytes, names.stream().map(znodes::path).iterator());
    }

    private void findWatch(String path, int type, boolean removes) {
        int kinds = switch (type) {
            case 1 -> WatchManager.CHILDREN;
            case 2 -> WatchManager.DATA;
            case 3 -> WatchManager.ANY;
            case 4 -> WatchManager.PERSISTENT;
            case 5 -> WatchManager.RECURSIVE;
            default -> throw new ErrorReply(ErrorCode.MARSHALLING_ERROR);
        };
        if (!watcher.has(path, kinds)) {
            throw new ErrorReply(ErrorCode.NO_WATCHER);
        } else if (removes) {
            watcher.remove(path, kinds);
        }
    }

    /** A client ignores the reply to this request. So if a watch cannot be set, the connection must end. */
    private void restoreWatches(FrameReader in, boolean hasPersistent) {
        long seen = in.int64();
        List<Runnable> all = new ArrayList<>();
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, WatchManager.DATA, true, seen)));
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, WatchManager.DATA, false, seen)));
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, WatchManager.CHILDREN, true, seen)));
        if (hasPersistent) {
            in.list(FrameReader::text).forEach(path -> all.add(() -> watcher.add(path, WatchManager.PERSISTENT)));
            in.list(FrameReader::text).forEach(path -> all.add(() -> watcher.add(path, WatchManager.RECURSIVE)));
        }
        for (int last = done + ChildListing.AT_ONCE; done < all.size(); done++) {
            if (done == last) {
                throw new Later();
            }
            try {
                all.get(done).run();
            } catch (ErrorReply refusal) {
                if (refusal.code() != ErrorCode.NO_AUTH) {
                    throw new Disconnect(
                            Reason.WATCHES,
                            "the client has more watches than its share of this replica; give the replica more heap, or raise quotas.watches");
                }
            }
        }
    }

    /** Sets a watch again, or fires it if its node has changed since the revision {@code seen}. Only a client that may read the node is told. */
    private void restore(String path, int kind, boolean existed, long seen) {
        Reply.Node node = find(path, false);
        int type = 0;
        if (existed != (node != null)) {
            type = existed ? Notifier.DELETED : Notifier.CREATED;
        } else if (node != null
                && kind == WatchManager.DATA
                && Ledger.of(node.stat()).contentRevision() > seen) {
            type = Notifier.DATA_CHANGED;
        } else if (node != null
                && kind == WatchManager.CHILDREN
                && Ledger.of(node.stat()).childRevision() > seen) {
            type = Notifier.CHILDREN_CHANGED;
        }
        if (type == 0) {
            watcher.add(path, kind);
        } else if (node == null || client.logins().may(ZnodeAcl.Permission.READ, node.stat())) {
            client.send(Notifier.notification(type, path, -1));
        }
    }
}
