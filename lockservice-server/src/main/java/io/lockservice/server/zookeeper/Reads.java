package io.lockservice.server.zookeeper;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.check.Check;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.share.FairLimiter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the requests of one client that need only this replica: reads, and those about watches and logins. */
final class Reads {
    /** Java's client takes replies of 1 MiB unless it is told otherwise, so no program needs much more. */
    private static final int MOST_REPLY_BYTES = 8 << 20;

    private static final int PAGE = 1_000;

    /** A request lists this many names without waiting for its turn. */
    private static final int FEW_NAMES = 32;

    /** The heap for a usual name in a {@link Listing}. */
    private static final int NAME_BYTES = 120;

    /** Stands for a read that has to wait for the pieces of a large change, for room, or for its own next page. */
    private static final class Later extends RuntimeException {
        private static final long serialVersionUID = 1;

        Later() {
            super(null, null, false, false);
        }
    }

    private final ReplicaCalls replica;
    private final Znodes znodes;
    private final Client client;
    private final String session;
    private final Watches.Watcher watcher;

    /** The progress of a request that takes several turns of the event loop. */
    private int done;

    private String after = "";
    private final Map<String, Listing> listings = new HashMap<>();
    private final FairLimiter.Part room;
    private int allowedNames = FEW_NAMES;
    private int wantedNames;
    private long listedNames;

    /** The most names for which this request has asked for room in vain. */
    private long mostListedNames;

    Reads(Port port, Client client, String session, Watches.Watcher watcher) {
        this.replica = port.replica();
        this.znodes = port.znodes();
        this.room = port.listings().part(client.guest().tenant());
        this.client = client;
        this.session = session;
        this.watcher = watcher;
    }

    /** The reply to a request. If it is null, call this again soon with the same request. */
    @Nullable
    FrameWriter answer(int xid, int op, FrameReader in) {
        wantedNames = 0;
        FrameWriter out = FrameWriter.reply(xid, Code.OK);
        try {
            answer(op, in, out);
        } catch (Refusal refusal) {
            out = FrameWriter.reply(xid, refusal.code());
        } catch (Later later) {
            return null;
        } finally {
            allowedNames = FEW_NAMES;
        }
        done = 0;
        after = "";
        mostListedNames = 0;
        dropLists();
        return out;
    }

    private void answer(int op, FrameReader in, FrameWriter out) {
        switch (op) {
            case Op.EXISTS -> exists(in.text(), in.bool(), out);
            case Op.GET_DATA -> data(in.text(), in.bool()).accept(out);
            case Op.GET_CHILDREN, Op.GET_CHILDREN_2 ->
                children(in.text(), in.bool(), op == Op.GET_CHILDREN_2).accept(out);
            case Op.GET_ACL -> acl(in.text(), out);
            case Op.MULTI_READ -> multi(in, out);
            case Op.GET_ALL_CHILDREN_NUMBER -> out.int32(descendants(in.text()));
            case Op.GET_EPHEMERALS -> out.texts(ephemerals(in.text()));
            case Op.ADD_WATCH -> {
                watcher.add(in.text(), in.int32() == 0 ? Watches.PERSISTENT : Watches.RECURSIVE);
                // Java's client drops the connection unless this reply has a body.
                out.int32(0);
            }
            case Op.CHECK_WATCHES, Op.REMOVE_WATCHES -> findWatch(in.text(), in.int32(), op == Op.REMOVE_WATCHES);
            case Op.SET_WATCHES, Op.SET_WATCHES_2 -> restoreWatches(in, op == Op.SET_WATCHES_2);
            case Op.AUTH -> login(in);
            case Op.WHO_AM_I -> {
                out.int32(client.logins().ids().size());
                client.logins()
                        .ids()
                        .forEach(id -> out.text(id.scheme())
                                .text(id.name().substring(0, id.name().indexOf(':'))));
            }
            case Op.RECONFIG -> throw new Refusal(Code.RECONFIG_DISABLED);
            default -> throw new Refusal(Code.UNIMPLEMENTED);
        }
    }

    /** The reply of the cell, or null if the node does not exist. */
    private @Nullable Reply read(Request.Read request) {
        Reply reply = replica.readNow(new ClientCall(request, client.guest().principal(), session, null, null));
        if (reply == null) {
            throw new Later();
        }
        if (!(reply instanceof Reply.Failed failed)) {
            return reply;
        }
        Code code = Code.of(failed.problem());
        if (code == Code.NO_NODE) {
            return null;
        }
        client.guest()
                .refused(
                        failed.problem(),
                        request instanceof Request.OfNode of ? of.name().path() : "");
        throw new Refusal(code);
    }

    private Reply.@Nullable Node find(String path, boolean content) {
        Name name = znodes.find(path);
        return name == null ? null : (Reply.Node) read(new Request.GetStat(name, content));
    }

    private Reply.Node readable(Reply.@Nullable Node node) {
        if (node == null) {
            throw new Refusal(Code.NO_NODE);
        } else if (!client.logins().may(Acl.Permission.READ, node.stat())) {
            throw new Refusal(Code.NO_AUTH);
        }
        return node;
    }

    private void exists(String path, boolean watches, FrameWriter out) {
        Reply.Node node = find(path, false);
        if (node != null) {
            readable(node);
        }
        if (watches) {
            watcher.add(path, Watches.DATA);
        }
        Znodes.stat(out, readable(node).stat());
    }

    /** Makes all checks, and returns what writes the result. A multi needs to know the outcome first. */
    private Consumer<FrameWriter> data(String path, boolean watches) {
        Reply.Node node = readable(find(path, true));
        if (watches) {
            watcher.add(path, Watches.DATA);
        }
        return out -> Znodes.stat(out.bytes(Znodes.data(node)), node.stat());
    }

    private Consumer<FrameWriter> children(String path, boolean watches, boolean withStat) {
        Stat stat = readable(find(path, false)).stat();
        Collection<String> names = stat.childCount() == 0 ? List.of() : list(stat);
        if (watches) {
            watcher.add(path, Watches.CHILDREN);
        }
        return out -> {
            out.texts(names);
            if (withStat) {
                Znodes.stat(out, stat);
            }
        };
    }

    private Collection<String> list(Stat directory) {
        Listing listing = listings.get(directory.name());
        int names = listing != null && listing.isRead() ? 0 : Math.min(directory.childCount(), Listing.AT_ONCE);
        if (names > allowedNames) {
            // A multi goes through all its parts again in each turn, so it must not need a turn for each.
            wantedNames = listings.isEmpty() ? names : Listing.AT_ONCE;
            throw new Later();
        }
        allowedNames -= names;
        if (listing == null) {
            takeRoom(directory.childCount());
            listing = new Listing(replica, new Name(directory.name()));
            listings.put(directory.name(), listing);
        }
        boolean isComplete =
                listing.advance(page -> (Reply.Children) Check.present(read(page), "the node is still there"));
        checkSize(listing.bytes());
        if (!isComplete) {
            wantedNames = Listing.AT_ONCE;
            throw new Later();
        }
        return listing.names();
    }

    /** Long lists stay in the heap between turns. A request never waits for room while it has some, because others may wait for that. */
    private void takeRoom(int children) {
        listedNames += children;
        long bytes = (long) NAME_BYTES * Math.max(listedNames, mostListedNames);
        if (bytes > (long) NAME_BYTES * Listing.AT_ONCE && bytes > room.amount()) {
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
        allowedNames = Math.min(Listing.AT_ONCE, 2 * wantedNames);
    }

    /** Gives back the room of the lists. The request begins them again if it goes on. */
    void dropLists() {
        listings.clear();
        listedNames = 0;
        room.giveAll();
    }

    private static void checkSize(long bytes) {
        if (bytes > MOST_REPLY_BYTES) {
            throw new Refusal(Code.MARSHALLING_ERROR);
        }
    }

    private void acl(String path, FrameWriter out) {
        Reply.Node node = find(path, false);
        boolean isAdmin = node != null && client.logins().may(Acl.Permission.ADMIN, node.stat());
        Stat stat = (node != null && isAdmin ? node : readable(node)).stat();
        Znodes.stat(Acl.of(Ledger.of(stat)).write(out, isAdmin), stat);
    }

    private void multi(FrameReader in, FrameWriter out) {
        for (int op = Write.partOf(in); op != Op.ERROR; op = Write.partOf(in)) {
            if (op != Op.GET_DATA && op != Op.GET_CHILDREN) {
                throw new Hangup("a request is malformed: a multi that reads cannot have a part of type " + op);
            }
            String path = in.text();
            boolean watches = in.bool();
            try {
                Consumer<FrameWriter> result = op == Op.GET_DATA ? data(path, watches) : children(path, watches, false);
                result.accept(out.part(op));
            } catch (Refusal refusal) {
                out.failedPart(refusal.code());
            }
            checkSize(out.length());
        }
        out.lastPart();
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

    private List<String> ephemerals(String prefix) {
        Reply.SessionDetail detail =
                (Reply.SessionDetail) Check.present(read(new Request.GetSession(session)), "a session is no node");
        List<String> paths = new ArrayList<>();
        for (String name : detail.ephemerals()) {
            String path = znodes.path(name);
            if (path != null && (prefix.isBlank() || path.startsWith(prefix))) {
                paths.add(path);
            }
        }
        return paths;
    }

    private void findWatch(String path, int type, boolean removes) {
        int kinds = switch (type) {
            case 1 -> Watches.CHILDREN;
            case 2 -> Watches.DATA;
            case 3 -> Watches.ANY;
            case 4 -> Watches.PERSISTENT;
            case 5 -> Watches.RECURSIVE;
            default -> throw new Refusal(Code.MARSHALLING_ERROR);
        };
        if (!watcher.has(path, kinds)) {
            throw new Refusal(Code.NO_WATCHER);
        } else if (removes) {
            watcher.remove(path, kinds);
        }
    }

    /** A client ignores the reply to this request. So if a watch cannot be set, the connection must end. */
    private void restoreWatches(FrameReader in, boolean hasPersistent) {
        long seen = in.int64();
        List<Runnable> all = new ArrayList<>();
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, Watches.DATA, true, seen)));
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, Watches.DATA, false, seen)));
        in.list(FrameReader::text).forEach(path -> all.add(() -> restore(path, Watches.CHILDREN, true, seen)));
        if (hasPersistent) {
            in.list(FrameReader::text).forEach(path -> all.add(() -> watcher.add(path, Watches.PERSISTENT)));
            in.list(FrameReader::text).forEach(path -> all.add(() -> watcher.add(path, Watches.RECURSIVE)));
        }
        for (; done < all.size(); done++) {
            try {
                all.get(done).run();
            } catch (Refusal refusal) {
                if (refusal.code() != Code.NO_AUTH) {
                    throw new Hangup(
                            "the client has more watches than its share of this replica; give the replica more heap, or raise quotas.watches");
                }
            }
        }
    }

    /** Sets a watch again, or fires it if its node has changed since the revision {@code seen}. */
    private void restore(String path, int kind, boolean existed, long seen) {
        Reply.Node node = find(path, false);
        int type = 0;
        if (existed != (node != null)) {
            type = existed ? Notifier.DELETED : Notifier.CREATED;
        } else if (node != null
                && kind == Watches.DATA
                && Ledger.of(node.stat()).contentRevision() > seen) {
            type = Notifier.DATA_CHANGED;
        } else if (node != null
                && kind == Watches.CHILDREN
                && Ledger.of(node.stat()).childRevision() > seen) {
            type = Notifier.CHILDREN_CHANGED;
        }
        if (type == 0) {
            watcher.add(path, kind);
        } else {
            client.send(Notifier.notification(type, path, -1));
        }
    }

    private void login(FrameReader in) {
        in.int32();
        String scheme = in.text();
        byte[] secret = in.bytes();
        if (secret == null || !client.logins().add(scheme, secret)) {
            throw new Refusal(Code.AUTH_FAILED);
        }
    }
}
