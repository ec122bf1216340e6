package io.lockservice.api.codec;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;

/** Encodes calls with their requests. Tags are part of the format: never reuse one. */
public final class RequestCodec {
    private static final int FORMAT = 1;

    private static final int READ_FILE = 15;
    private static final int GET_STAT = 16;
    private static final int LIST_CHILDREN = 17;
    private static final int TRANSACTION = 20;
    private static final int SET_ACL = 21;
    private static final int SET_ACLS_OF_TREE = 28;

    private RequestCodec() {}

    /** Encodes a call; the first byte is the format. */
    public static byte[] encode(ClientCall call) {
        WireWriter out = new WireWriter();
        write(out.tag(FORMAT), call);
        return out.toBytes();
    }

    /** Decodes a call. Throws {@link io.lockservice.wire.WireException} if the bytes are not one of a known format. */
    public static ClientCall decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        Fields.expectFormat(in, FORMAT);
        ClientCall call = read(in);
        in.expectEnd();
        return call;
    }

    /** Writes a call as part of a larger record. */
    public static void write(WireWriter out, ClientCall call) {
        out.text(call.principal()).optionalText(call.session());
        Fields.optional(out, call.idempotency(), (w, key) -> w.text(key.key()).fixed64(key.fingerprint()));
        Fields.optional(out, call.sequencer(), Values::sequencer);
        Fields.optional(out, call.handle(), HandleFields::id);
        request(out, call.request());
    }

    /** See {@link #write}. */
    public static ClientCall read(WireReader in) {
        String principal = in.text();
        String session = in.optionalText();
        ClientCall.Idempotency idempotency =
                Fields.optional(in, r -> new ClientCall.Idempotency(r.text(), r.fixed64()));
        var sequencer = Fields.optional(in, Values::sequencer);
        var handle = Fields.optional(in, HandleFields::id);
        return new ClientCall(request(in), principal, session, idempotency, sequencer, handle);
    }

    private static void request(WireWriter out, Request request) {
        if (request instanceof Request.Write write) {
            write(out, write);
        } else if (request instanceof Request.Read read) {
            write(out, read);
        } else if (request instanceof Request.AddReplica add) {
            out.tag(40).number(add.id()).text(add.host()).number(add.bus()).number(add.http());
        } else if (request instanceof Request.RemoveReplica remove) {
            out.tag(41).number(remove.id()).bool(remove.force());
        } else if (request instanceof Request.MoveLeader move) {
            out.tag(42).number(move.replica());
        } else if (request instanceof Request.FinishUpgrade) {
            out.tag(43);
        } else if (request instanceof Request.KeepAlive keepAlive) {
            out.tag(1).text(keepAlive.session()).number(keepAlive.waitMs()).number(keepAlive.ack());
        } else {
            throw new InvariantViolation(Check.noCaseFor(request));
        }
    }

    private static void write(WireWriter out, Request.Write request) {
        if (request instanceof Request.OpenSession open) {
            out.tag(2).text(open.session()).text(open.client()).number(open.leaseMs());
            Fields.map(out, open.metadata());
            out.bool(open.caches());
        } else if (request instanceof Request.CloseSession close) {
            out.tag(3).text(close.session()).number(close.afterMs());
        } else if (request instanceof Request.Acquire acquire) {
            Fields.name(out.tag(4), acquire.name());
            Values.mode(out, acquire.mode());
            out.number(acquire.waitMs()).bool(acquire.keepPlace());
            Values.creation(out, acquire.create());
            out.text(acquire.note()).number(acquire.lockDelayMs());
            Fields.optional(out, acquire.reclaim(), Values::sequencer);
        } else if (request instanceof Request.Release release) {
            Fields.name(out.tag(5), release.name());
        } else if (request instanceof Request.ForceRelease release) {
            Fields.name(out.tag(6), release.name());
        } else if (request instanceof Request.WriteFile write) {
            Fields.name(out.tag(7), write.name());
            Values.content(out, write.content());
            Values.condition(out, write.condition());
            out.bool(write.parents()).bool(write.ephemeral());
        } else if (request instanceof Request.CreateFile create) {
            LedgerFields.create(out.tag(35), create);
        } else if (request instanceof Request.UpdateFile update) {
            LedgerFields.update(out.tag(36), update);
        } else if (request instanceof Request.Register register) {
            Fields.name(out.tag(26), register.name());
            Values.content(out, register.content());
        } else if (request instanceof Request.MakeDirectory make) {
            Fields.name(out.tag(8), make.name());
            out.bool(make.ephemeral()).bool(make.parents());
        } else if (request instanceof Request.DeleteNode delete) {
            Fields.name(out.tag(9), delete.name());
            Values.condition(out.bool(delete.recursive()), delete.condition());
        } else if (request instanceof Request.SetAcl set) {
            Fields.name(out.tag(set.recursive() ? SET_ACLS_OF_TREE : SET_ACL), set.name());
            out.optionalText(set.read()).optionalText(set.write()).optionalText(set.change());
            Fields.optional(out, set.aclGeneration(), WireWriter::number);
        } else if (request instanceof Request.CloseCell) {
            out.tag(29);
        } else if (request instanceof Request.SetAclRule set) {
            Values.acls(out.tag(30), set.rule());
        } else if (request instanceof Request.RemoveAclRule remove) {
            Fields.name(out.tag(31), remove.name());
        } else if (request instanceof Request.OpenHandle open) {
            HandleFields.id(out.tag(23), open.handle());
            Fields.name(out, open.name());
            Fields.list(out, open.modes(), HandleFields::mode);
            Fields.list(out, open.events(), Values::type);
            Fields.optional(out, open.create(), HandleFields::creation);
            out.number(open.lockDelayMs());
        } else if (request instanceof Request.CloseHandle close) {
            HandleFields.id(out.tag(24), close.handle());
        } else if (request instanceof Request.Transaction transaction) {
            Fields.list(out.tag(TRANSACTION), transaction.guards(), TransactionFields::guard);
            Fields.list(out, transaction.then(), RequestCodec::request);
            Fields.list(out, transaction.otherwise(), RequestCodec::request);
        } else {
            throw new InvariantViolation(Check.noCaseFor(request));
        }
    }

    private static void write(WireWriter out, Request.Read request) {
        if (request instanceof Request.GetSession get) {
            out.tag(10).text(get.session());
        } else if (request instanceof Request.ListSessions list) {
            out.tag(list.principal() == null ? 11 : 33).number(list.limit()).text(list.after());
            if (list.principal() != null) {
                out.text(list.principal());
            }
        } else if (request instanceof Request.CheckAcls check) {
            Fields.optional(out.tag(32), check.after(), Fields::name);
        } else if (request instanceof Request.GetUsage usage) {
            out.tag(39).optionalText(usage.principal()).text(usage.after());
        } else if (request instanceof Request.GetLock get) {
            Fields.name(out.tag(12), get.name());
        } else if (request instanceof Request.ListLocks list) {
            Fields.name(out.tag(13), list.prefix());
            Fields.optional(out.number(list.limit()), list.after(), Fields::name);
        } else if (request instanceof Request.CheckSequencer check) {
            Values.sequencer(out.tag(14), check.sequencer());
        } else if (request instanceof Request.ReadFile read) {
            Fields.name(out.tag(READ_FILE), read.name());
        } else if (request instanceof Request.GetStat get) {
            Fields.name(out.tag(GET_STAT), get.name());
            out.bool(get.content());
        } else if (request instanceof Request.ListChildren list) {
            Fields.name(out.tag(LIST_CHILDREN), list.name());
            out.number(list.limit()).text(list.after());
        } else if (request instanceof Request.ListDescendants list) {
            Fields.name(out.tag(34), list.name());
            out.text(list.contains()).bool(list.content()).number(list.limit()).text(list.after());
        } else if (request instanceof Request.ReadEvents read) {
            Fields.name(out.tag(19), read.name());
            Fields.optional(out.bool(read.recursive()), read.after(), Values::position);
            out.number(read.limit());
        } else if (request instanceof Request.Expect expect) {
            LedgerFields.expect(out.tag(37), expect);
        } else if (request instanceof Request.GetAcl get) {
            Fields.name(out.tag(22), get.name());
        } else if (request instanceof Request.TestAcl test) {
            Fields.name(out.tag(27), test.name());
            out.text(test.principal()).optionalText(test.acl());
        } else if (request instanceof Request.Cached cached) {
            write(out.tag(25), cached.read());
        } else if (request instanceof Request.GetCell) {
            out.tag(18);
        } else {
            throw new InvariantViolation(Check.noCaseFor(request));
        }
    }

    /** Looks at the tag first, because damaged or hostile input could nest transactions until the stack overflows. */
    private static Request operation(WireReader in) {
        int tag = in.tag();
        if (tag == TRANSACTION) {
            throw new WireException("a transaction within a transaction");
        }
        return request(in, tag);
    }

    /** Looks at the tag first, like {@link #operation}. */
    private static Request.Read cacheable(WireReader in) {
        int tag = in.tag();
        if (tag != READ_FILE && tag != GET_STAT && tag != LIST_CHILDREN) {
            throw new WireException("a request that cannot be cached");
        }
        return (Request.Read) request(in, tag);
    }

    private static Request request(WireReader in) {
        return request(in, in.tag());
    }

    private static Request request(WireReader in, int tag) {
        return switch (tag) {
            case 1 -> new Request.KeepAlive(in.text(), in.number(), in.number());
            case 2 -> new Request.OpenSession(in.text(), in.text(), in.number(), Fields.map(in), in.bool());
            case 3 -> new Request.CloseSession(in.text(), in.number());
            case 4 ->
                new Request.Acquire(
                        Fields.name(in),
                        Values.mode(in),
                        in.number(),
                        in.bool(),
                        Values.creation(in),
                        in.text(),
                        in.number(),
                        Fields.optional(in, Values::sequencer));
            case 5 -> new Request.Release(Fields.name(in));
            case 6 -> new Request.ForceRelease(Fields.name(in));
            case 7 ->
                new Request.WriteFile(Fields.name(in), Values.content(in), Values.condition(in), in.bool(), in.bool());
            case 8 -> new Request.MakeDirectory(Fields.name(in), in.bool(), in.bool());
            case 9 -> new Request.DeleteNode(Fields.name(in), in.bool(), Values.condition(in));
            case 10 -> new Request.GetSession(in.text());
            case 11 -> new Request.ListSessions(in.smallNumber(), in.text());
            case 12 -> new Request.GetLock(Fields.name(in));
            case 13 -> new Request.ListLocks(Fields.name(in), in.smallNumber(), Fields.optional(in, Fields::name));
            case 14 -> new Request.CheckSequencer(Values.sequencer(in));
            case READ_FILE -> new Request.ReadFile(Fields.name(in));
            case GET_STAT -> new Request.GetStat(Fields.name(in), in.bool());
            case LIST_CHILDREN -> new Request.ListChildren(Fields.name(in), in.smallNumber(), in.text());
            case 18 -> new Request.GetCell();
            case 19 ->
                new Request.ReadEvents(
                        Fields.name(in), in.bool(), Fields.optional(in, Values::position), in.smallNumber());
            case TRANSACTION ->
                new Request.Transaction(
                        Fields.list(in, TransactionFields::guard),
                        Fields.list(in, RequestCodec::operation),
                        Fields.list(in, RequestCodec::operation));
            case SET_ACL, SET_ACLS_OF_TREE ->
                new Request.SetAcl(
                        Fields.name(in),
                        in.optionalText(),
                        in.optionalText(),
                        in.optionalText(),
                        Fields.optional(in, WireReader::number),
                        tag == SET_ACLS_OF_TREE);
            case 22 -> new Request.GetAcl(Fields.name(in));
            case 23 ->
                new Request.OpenHandle(
                        HandleFields.id(in),
                        Fields.name(in),
                        Fields.list(in, HandleFields::mode),
                        Fields.list(in, Values::type),
                        Fields.optional(in, HandleFields::creation),
                        in.number());
            case 24 -> new Request.CloseHandle(HandleFields.id(in));
            case 25 -> new Request.Cached(cacheable(in));
            case 26 -> new Request.Register(Fields.name(in), Values.content(in));
            case 27 -> new Request.TestAcl(Fields.name(in), in.text(), in.optionalText());
            case 29 -> new Request.CloseCell();
            case 30 -> new Request.SetAclRule(Values.acls(in));
            case 31 -> new Request.RemoveAclRule(Fields.name(in));
            case 32 -> new Request.CheckAcls(Fields.optional(in, Fields::name));
            case 33 -> new Request.ListSessions(in.smallNumber(), in.text(), in.text());
            case 34 -> new Request.ListDescendants(Fields.name(in), in.text(), in.bool(), in.smallNumber(), in.text());
            case 35 -> LedgerFields.create(in);
            case 36 -> LedgerFields.update(in);
            case 37 -> LedgerFields.expect(in);
            case 39 -> new Request.GetUsage(in.optionalText(), in.text());
            case 40 -> new Request.AddReplica(in.smallNumber(), in.text(), in.smallNumber(), in.smallNumber());
            case 41 -> new Request.RemoveReplica(in.smallNumber(), in.bool());
            case 42 -> new Request.MoveLeader(in.smallNumber());
            case 43 -> new Request.FinishUpgrade();
            default -> throw Fields.unknown("request", tag);
        };
    }
}
