package io.lockservice.api.codec;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Grant;
import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Sequencer;
import io.lockservice.api.Stat;
import io.lockservice.api.TraceId;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values in requests and replies. Tags are part of the format: never reuse one. */
public final class Values {
    /** A flag in the type byte of an event: the encoded event includes its read ACL. Only cells with strict ACLs set it. */
    private static final int EVENT_HAS_ACL = 0x40;

    /**
     * A flag in the type byte of an event: the encoded event includes its time, principal and client, see
     * {@link io.lockservice.cell.command.Command.SetTime}.
     */
    private static final int EVENT_HAS_TIME = 0x20;

    /**
     * A bit in the flags byte of an encoded stat: the node is ephemeral. Earlier releases know no other bit, and read the byte as a
     * boolean.
     */
    private static final int EPHEMERAL = 1;

    private static final int STAT_HAS_TIMES = 2;
    private static final int STAT_HAS_LEDGER = 4;

    private Values() {}

    /** Writes the id of a trace. */
    public static void trace(WireWriter out, TraceId trace) {
        out.fixed64(trace.high()).fixed64(trace.low());
    }

    /** Reads what {@link #trace(WireWriter, TraceId)} has written. */
    public static TraceId trace(WireReader in) {
        return new TraceId(in.fixed64(), in.fixed64());
    }

    /** Writes a lock mode. */
    public static void mode(WireWriter out, LockMode mode) {
        out.tag(
                switch (mode) {
                    case EXCLUSIVE -> 1;
                    case SHARED -> 2;
                });
    }

    /** Reads what {@link #mode(WireWriter, LockMode)} has written. */
    public static LockMode mode(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> LockMode.EXCLUSIVE;
            case 2 -> LockMode.SHARED;
            default -> throw Fields.unknown("lock mode", tag);
        };
    }

    static void writeLockCreation(WireWriter out, LockCreation creation) {
        out.tag(
                switch (creation) {
                    case EPHEMERAL -> 1;
                    case PERMANENT -> 2;
                    case NEVER -> 3;
                });
    }

    static LockCreation readLockCreation(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> LockCreation.EPHEMERAL;
            case 2 -> LockCreation.PERMANENT;
            case 3 -> LockCreation.NEVER;
            default -> throw Fields.unknown("lock creation", tag);
        };
    }

    /** Writes why a sequencer is not valid. */
    public static void reason(WireWriter out, InvalidSequencer reason) {
        out.tag(
                switch (reason) {
                    case RELEASED -> 1;
                    case SUPERSEDED -> 2;
                    case SESSION_ENDED -> 3;
                    case NODE_DELETED -> 4;
                });
    }

    /** Reads what {@link #reason(WireWriter, InvalidSequencer)} has written. */
    public static InvalidSequencer reason(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> InvalidSequencer.RELEASED;
            case 2 -> InvalidSequencer.SUPERSEDED;
            case 3 -> InvalidSequencer.SESSION_ENDED;
            case 4 -> InvalidSequencer.NODE_DELETED;
            default -> throw Fields.unknown("reason", tag);
        };
    }

    /** Writes the kind of a node. */
    public static void kind(WireWriter out, NodeKind kind) {
        out.tag(
                switch (kind) {
                    case FILE -> 1;
                    case DIRECTORY -> 2;
                });
    }

    /** Reads what {@link #kind(WireWriter, NodeKind)} has written. */
    public static NodeKind kind(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> NodeKind.FILE;
            case 2 -> NodeKind.DIRECTORY;
            default -> throw Fields.unknown("node kind", tag);
        };
    }

    static void writeSequencer(WireWriter out, Sequencer sequencer) {
        out.text(sequencer.name());
        mode(out, sequencer.mode());
        out.number(sequencer.instance()).number(sequencer.lockGeneration()).number(sequencer.token());
    }

    static Sequencer readSequencer(WireReader in) {
        return new Sequencer(in.text(), mode(in), in.number(), in.number(), in.number());
    }

    /** Writes a file's content. */
    public static void content(WireWriter out, Content content) {
        out.number(content.length()).ensure(content.length());
        content.forEachPiece(out::raw);
    }

    /** Reads what {@link #content(WireWriter, Content)} has written. */
    public static Content content(WireReader in) {
        return Content.inPieces(in.bytes());
    }

    static void writeCondition(WireWriter out, Condition condition) {
        Fields.optional(out, condition.match(), (w, match) -> Fields.list(w, match, Values::writeConditionVersion));
        out.bool(condition.mustBeAbsent()).bool(condition.mustExist());
    }

    static Condition readCondition(WireReader in) {
        return new Condition(
                Fields.optional(in, r -> Fields.list(r, Values::readConditionVersion)), in.bool(), in.bool());
    }

    static void writeConditionVersion(WireWriter out, Condition.Version version) {
        out.number(version.instance()).number(version.contentGeneration());
    }

    static Condition.Version readConditionVersion(WireReader in) {
        return new Condition.Version(in.number(), in.number());
    }

    static void writeGrant(WireWriter out, Grant grant) {
        out.text(grant.name());
        mode(out, grant.mode());
        out.text(grant.session());
        writeSequencer(out, grant.sequencer());
        out.number(grant.token()).number(grant.lockGeneration()).number(grant.instance());
    }

    static Grant readGrant(WireReader in) {
        return new Grant(in.text(), mode(in), in.text(), readSequencer(in), in.number(), in.number(), in.number());
    }

    static void writeStat(WireWriter out, Stat stat) {
        writeStat(out, stat, stat.name());
    }

    private static void writeStat(WireWriter out, Stat stat, String name) {
        out.text(name);
        kind(out, stat.kind());
        out.tag((stat.ephemeral() ? EPHEMERAL : 0)
                        | (stat.modifiedAt() == 0 ? 0 : STAT_HAS_TIMES)
                        | (stat.ledger() == null ? 0 : STAT_HAS_LEDGER))
                .optionalText(stat.owner());
        out.number(stat.instance()).number(stat.contentGeneration()).number(stat.lockGeneration());
        out.number(stat.aclGeneration()).number(stat.childGeneration()).fixed64(stat.checksum());
        out.number(stat.length()).number(stat.childCount());
        out.number(stat.createdRevision()).number(stat.modifiedRevision());
        if (stat.modifiedAt() != 0) {
            principal(out.number(stat.createdAt()).number(stat.modifiedAt()), stat.modifiedBy());
        }
        if (stat.ledger() != null) {
            LedgerFields.ledger(out, stat.ledger());
        }
    }

    static Stat readStat(WireReader in) {
        String name = in.text();
        NodeKind kind = kind(in);
        int bits = in.tag();
        if (bits > (EPHEMERAL | STAT_HAS_TIMES | STAT_HAS_LEDGER)) {
            throw Fields.unknown("form of a stat", bits);
        }
        boolean hasTimes = (bits & STAT_HAS_TIMES) != 0;
        Stat stat = new Stat(
                name,
                kind,
                (bits & EPHEMERAL) != 0,
                in.optionalText(),
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.fixed64(),
                in.smallNumber(),
                in.smallNumber(),
                in.number(),
                in.number(),
                hasTimes ? in.number() : 0,
                hasTimes ? in.number() : 0,
                hasTimes ? principal(in) : null,
                (bits & STAT_HAS_LEDGER) == 0 ? null : LedgerFields.ledger(in));
        if (hasTimes && stat.modifiedAt() == 0) {
            throw new WireException("a stat that announces its times has none");
        }
        return stat;
    }

    /** Writes a principal, or null. The anonymous principal is common, so it is written as an empty text. */
    public static void principal(WireWriter out, @Nullable String principal) {
        out.optionalText(ClientCall.ANONYMOUS.equals(principal) ? "" : principal);
    }

    /** Reads what {@link #principal(WireWriter, String)} has written. */
    public static @Nullable String principal(WireReader in) {
        String text = in.optionalText();
        return "".equals(text) ? ClientCall.ANONYMOUS : text;
    }

    /** Writes a position in the order of events. */
    public static void position(WireWriter out, EventPosition position) {
        out.number(position.revision()).number(position.index());
    }

    /** Reads what {@link #position(WireWriter, EventPosition)} has written. */
    public static EventPosition position(WireReader in) {
        return new EventPosition(in.number(), in.smallNumber());
    }

    /** Writes an event. */
    public static void event(WireWriter out, Event event) {
        event(out, event, Values::writeStat);
    }

    /** Writes an event whose stat, if it has one, gets an empty name. The name of the event is the same. */
    public static void eventWithUnnamedStat(WireWriter out, Event event) {
        event(out, event, (w, stat) -> writeStat(w, stat, ""));
    }

    private static void event(WireWriter out, Event event, BiConsumer<WireWriter, Stat> stat) {
        out.number(event.revision()).number(event.index());
        out.tag(tagOf(event.type())
                | (event.readAcl() == null ? 0 : EVENT_HAS_ACL)
                | (event.time() == 0 ? 0 : EVENT_HAS_TIME));
        out.optionalText(event.name());
        Fields.optional(out, event.stat(), stat);
        out.optionalText(event.session()).number(event.token());
        if (event.readAcl() != null) {
            out.text(event.readAcl());
        }
        if (event.time() != 0) {
            principal(out.number(event.time()), event.principal());
            out.optionalText(event.client());
        }
    }

    /** Writes an event's type. */
    public static void type(WireWriter out, Event.Type type) {
        out.tag(tagOf(type));
    }

    private static int tagOf(Event.Type type) {
        return switch (type) {
            case NODE_CREATED -> 1;
            case CONTENT_CHANGED -> 2;
            case NODE_DELETED -> 3;
            case ACL_CHANGED -> 4;
            case LOCK_ACQUIRED -> 5;
            case LOCK_RELEASED -> 6;
            case LOCK_REQUESTED -> 7;
            case SESSION_EXPIRED -> 8;
        };
    }

    /** Reads what {@link #event(WireWriter, Event)} has written. */
    public static Event event(WireReader in) {
        long revision = in.number();
        int index = in.smallNumber();
        int tag = in.tag();
        boolean hasTime = (tag & EVENT_HAS_TIME) != 0;
        return new Event(
                revision,
                index,
                typeOf(tag & ~(EVENT_HAS_ACL | EVENT_HAS_TIME)),
                in.optionalText(),
                Fields.optional(in, Values::readStat),
                in.optionalText(),
                in.number(),
                (tag & EVENT_HAS_ACL) == 0 ? null : in.text(),
                hasTime ? in.number() : 0,
                hasTime ? principal(in) : null,
                hasTime ? in.optionalText() : null);
    }

    /** Reads what {@link #type(WireWriter, Event.Type)} has written. */
    public static Event.Type type(WireReader in) {
        return typeOf(in.tag());
    }

    private static Event.Type typeOf(int tag) {
        return switch (tag) {
            case 1 -> Event.Type.NODE_CREATED;
            case 2 -> Event.Type.CONTENT_CHANGED;
            case 3 -> Event.Type.NODE_DELETED;
            case 4 -> Event.Type.ACL_CHANGED;
            case 5 -> Event.Type.LOCK_ACQUIRED;
            case 6 -> Event.Type.LOCK_RELEASED;
            case 7 -> Event.Type.LOCK_REQUESTED;
            case 8 -> Event.Type.SESSION_EXPIRED;
            default -> throw Fields.unknown("event type", tag);
        };
    }

    /** Writes the ACL names of a node or of an ACL rule. */
    public static void acls(WireWriter out, NamedAcls acls) {
        Fields.name(out, acls.name());
        out.optionalText(acls.read()).optionalText(acls.write()).optionalText(acls.change());
    }

    /** Reads what {@link #acls(WireWriter, NamedAcls)} has written. */
    public static NamedAcls acls(WireReader in) {
        return new NamedAcls(Fields.name(in), in.optionalText(), in.optionalText(), in.optionalText());
    }
}
