package io.lockservice.server.zookeeper;

import io.lockservice.api.Condition;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A request that changes znodes, as the operations of one transaction. They make ZooKeeper's checks in ZooKeeper's order. */
final class Write {
    private static final int ANY_VERSION = -1;

    private final Znodes znodes;
    private final Logins logins;
    private final int op;
    private final int mostParts;
    private final List<Part> parts = new ArrayList<>(1);
    private final List<Request> operations = new ArrayList<>(3);

    /** Why the last of the operations cannot succeed, or null if it can. */
    private @Nullable Code refused;

    /** {@code end} is the number of operations up to the end of this part. */
    private record Part(int op, int end) {}

    /** Reads the request after its header. A transaction is one step of each replica, so its parts are limited. */
    Write(int op, FrameReader in, Znodes znodes, Logins logins, int mostParts) {
        this.op = op;
        this.mostParts = mostParts;
        this.znodes = znodes;
        this.logins = logins;
        if (op != Op.MULTI) {
            add(op, in);
            return;
        }
        for (int type = partOf(in); type != Op.ERROR; type = partOf(in)) {
            if (type == Op.SET_ACL) {
                throw new Hangup("a request is malformed: a multi cannot set an ACL");
            }
            add(type, in);
        }
    }

    /** Reads the header of a part of a multi. Returns its type, or {@link Op#ERROR} after the last part. */
    static int partOf(FrameReader in) {
        int type = in.int32();
        boolean isDone = in.bool();
        in.int32();
        if (!isDone && type == Op.ERROR) {
            throw new Hangup("a request is malformed: a part of a multi has no type");
        }
        return isDone ? Op.ERROR : type;
    }

    /** A part that is wrong in itself fails only if those before it succeed, so it becomes an operation that cannot succeed. */
    private void add(int type, FrameReader in) {
        Runnable translation = read(type, in);
        if (refused == null) {
            try {
                if (parts.size() == mostParts) {
                    throw new Refusal(Code.BAD_ARGUMENTS);
                }
                translation.run();
            } catch (Refusal refusal) {
                refused = refusal.code();
                operations.add(new Request.Expect(znodes.root(), -1L, null, "", List.of()));
            }
        }
        parts.add(new Part(type, operations.size()));
    }

    private Runnable read(int type, FrameReader in) {
        String path = in.text();
        switch (type) {
            case Op.CREATE, Op.CREATE_2, Op.CREATE_CONTAINER, Op.CREATE_TTL -> {
                byte[] data = in.bytes();
                Acl acl = Acl.read(in);
                int flags = in.int32();
                if (type == Op.CREATE_TTL) {
                    in.int64();
                }
                return () -> create(path, data, acl, flags);
            }
            case Op.SET_DATA -> {
                byte[] data = in.bytes();
                Long version = version(in);
                return () -> setData(path, data, version);
            }
            case Op.SET_ACL -> {
                Acl acl = Acl.read(in);
                Long version = version(in);
                return () -> setAcl(path, acl, version);
            }
            case Op.DELETE -> {
                Long version = version(in);
                return () -> delete(path, version);
            }
            case Op.CHECK -> {
                Long version = version(in);
                return () -> operations.add(
                        logins.expect(znodes.name(path, Code.BAD_ARGUMENTS), Acl.Permission.READ, version, null));
            }
            default -> throw new Hangup("a request is malformed: a multi cannot have a part of type " + type);
        }
    }

    private static @Nullable Long version(FrameReader in) {
        int version = in.int32();
        return version == ANY_VERSION ? null : Integer.toUnsignedLong(version);
    }

    private void create(String path, byte @Nullable [] data, Acl acl, int flags) {
        Lifetime lifetime = switch (flags) {
            case 0, 2 -> Lifetime.PERMANENT;
            case 1, 3 -> Lifetime.SESSION;
            case 4 -> Lifetime.UNTIL_EMPTY;
            case 5, 6 -> throw new Refusal(Code.UNIMPLEMENTED);
            default -> throw new Refusal(Code.BAD_ARGUMENTS);
        };
        boolean sequential = flags == 2 || flags == 3;
        if (path.startsWith("/zookeeper/quota/")) {
            // A quota that nobody enforces would be worse than none.
            throw new Refusal(Code.UNIMPLEMENTED);
        } else if (!path.contains("/")) {
            throw new Refusal(Code.BAD_ARGUMENTS);
        }
        Map<String, String> attributes = new HashMap<>(Znodes.attributes(data));
        attributes.put(Acl.ATTRIBUTE, acl.attribute(logins.ids()));
        attributes.values().removeIf(String::isEmpty);
        operations.add(
                logins.expect(znodes.name(Znodes.parent(path), Code.NO_NODE), Acl.Permission.CREATE, null, null));
        Name name = znodes.name(sequential ? path + CreateFile.NUMBER : path, Code.BAD_ARGUMENTS);
        operations.add(new CreateFile(name, Znodes.content(data), attributes, lifetime, sequential));
    }

    private void setData(String path, byte @Nullable [] data, @Nullable Long version) {
        Name name = znodes.name(path, Code.BAD_ARGUMENTS);
        operations.add(logins.expect(name, Acl.Permission.WRITE, version, null));
        operations.add(new Request.UpdateFile(name, Znodes.content(data), Znodes.attributes(data)));
    }

    private void setAcl(String path, Acl acl, @Nullable Long version) {
        Name name = znodes.name(path, Code.BAD_ARGUMENTS);
        Map<String, String> attributes = Map.of(Acl.ATTRIBUTE, acl.attribute(logins.ids()));
        operations.add(logins.expect(name, Acl.Permission.ADMIN, null, version));
        operations.add(new Request.UpdateFile(name, null, attributes));
    }

    private void delete(String path, @Nullable Long version) {
        if (!path.contains("/") || Znodes.SPECIAL.contains(path)) {
            throw new Refusal(Code.BAD_ARGUMENTS);
        }
        operations.add(
                logins.expect(znodes.name(Znodes.parent(path), Code.NO_NODE), Acl.Permission.DELETE, null, null));
        Name name = znodes.name(path, Code.NO_NODE);
        if (version != null) {
            operations.add(new Request.Expect(name, version, null, "", List.of()));
        }
        operations.add(new Request.DeleteNode(name, false, Condition.NONE));
    }

    /** How many requests this counts as. */
    int size() {
        return Math.max(1, parts.size());
    }

    /** The node that the audit log names for a refusal. */
    String target() {
        return !operations.isEmpty() && operations.get(operations.size() - 1) instanceof Request.OfNode of
                ? of.name().path()
                : "";
    }

    Request.Transaction transaction(Request.Guard.Turn turn) {
        return new Request.Transaction(List.of(turn), operations, List.of());
    }

    /** The reply to the client, once the transaction has succeeded. */
    FrameWriter reply(int xid, Reply.Transacted done) {
        FrameWriter out = FrameWriter.reply(xid, Code.OK);
        for (Part part : parts) {
            boolean isCreation = part.op() == Op.CREATE || part.op() == Op.CREATE_2 || part.op() == Op.CREATE_CONTAINER;
            if (op == Op.MULTI) {
                out.part(part.op() == Op.CREATE_CONTAINER ? Op.CREATE_2 : part.op());
            }
            if (done.results().get(part.end() - 1) instanceof Reply.Written written) {
                if (isCreation) {
                    out.text(Check.present(znodes.path(written.stat().name()), "a znode has a path"));
                }
                if (part.op() != Op.CREATE) {
                    Znodes.stat(out, written.stat());
                }
            }
        }
        return op == Op.MULTI ? out.lastPart() : out;
    }

    /** The reply to the client, once the cell has refused the transaction. */
    FrameWriter reply(int xid, Problem problem) {
        Code code = Code.of(problem);
        int failed = 0;
        if (problem.extras() instanceof Problem.InOperation operation) {
            failed = operation.index();
            code = refined(code, operation);
        }
        if (op != Op.MULTI || parts.isEmpty()) {
            return FrameWriter.reply(xid, code);
        }
        FrameWriter out = FrameWriter.reply(xid, Code.OK);
        boolean isAfter = false;
        for (Part part : parts) {
            boolean isBefore = !isAfter && part.end() <= failed;
            out.failedPart(isBefore ? Code.OK : isAfter ? Code.RUNTIME_INCONSISTENCY : code);
            isAfter = !isBefore;
        }
        return out.lastPart();
    }

    private Code refined(Code code, Problem.InOperation failed) {
        if (refused != null && failed.index() == operations.size() - 1) {
            return refused;
        }
        boolean isDenied = operations.get(failed.index()) instanceof Request.Expect expect
                && failed.extras() instanceof Problem.Current current
                && current.stat() != null
                && !expect.admits(Ledger.of(current.stat()));
        return isDenied ? Code.NO_AUTH : code;
    }
}
