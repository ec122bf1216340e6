package io.lockservice.cell.command;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.api.codec.Fields;
import io.lockservice.api.codec.RequestCodec;
import io.lockservice.api.codec.Values;
import io.lockservice.cell.repeat.KeyOutcomes;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Version;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes commands for the log. Tags are part of the format: never reuse one. */
public final class CommandCodec {
    private static final int FORMAT = 1;

    /** The format of commands whose rules version 1 does not know. The rules follow it. */
    private static final int FORMAT_WITH_RULES = 2;

    /** The format of a level at which versions without {@link Feature#LEVELS} must stop. */
    private static final int FORMAT_OF_LEVEL = 3;

    private static final int CLIENT = 1;
    private static final int START_EPOCH = 2;
    private static final int EXPIRE_SESSIONS = 3;
    private static final int WITHDRAW = 4;
    private static final int RETIRE_KEYS = 5;
    private static final int COMPARE_DIGEST = 6;
    private static final int END_LOCK_DELAY = 7;
    private static final int ACKNOWLEDGE_EVENTS = 8;
    private static final int INVALIDATE = 9;
    private static final int STRETCH_LEASES = 10;
    private static final int LIMIT_HEAP = 11;
    private static final int FORGET_KEY = 12;
    private static final int CONTINUE = 13;
    private static final int SET_TIME = 14;
    private static final int REMOVE_EMPTIED = 15;
    private static final int ANNOUNCE_EPOCH = 16;
    private static final int FORGET_VERSIONS = 17;
    private static final int NOTE_TIME_LEFT = 18;

    private CommandCodec() {}

    /** Encodes a command; the first byte is the format. */
    public static byte[] encode(Command command) {
        WireWriter out = new WireWriter();
        encode(command, out);
        return out.toBytes();
    }

    /** Replaces the content of {@code out} with what {@link #encode(Command)} returns. */
    public static void encode(Command command, WireWriter out) {
        out.clear();
        if (command instanceof Command.Client client) {
            write(out, client);
            return;
        }
        if (command instanceof Command.RaiseLevel raise) {
            write(out, raise.level());
            return;
        }
        if (command instanceof Command.ExpireSessions expire && expire.rules() != Feature.FIRST_RULES) {
            out.tag(FORMAT_WITH_RULES).tag(expire.rules());
        } else {
            out.tag(FORMAT);
        }
        if (command instanceof Command.StartEpoch start) {
            out.tag(START_EPOCH).number(start.leader()).fixed64(start.nonce());
        } else if (command instanceof Command.ExpireSessions expire) {
            Fields.list(out.tag(EXPIRE_SESSIONS).number(expire.epoch()), expire.sessions(), WireWriter::text);
        } else if (command instanceof Command.Withdraw withdraw) {
            Fields.name(out.tag(WITHDRAW), withdraw.name());
            out.text(withdraw.session()).number(withdraw.ticket());
        } else if (command instanceof Command.EndLockDelay end) {
            Fields.name(out.tag(END_LOCK_DELAY), end.name());
            out.number(end.token());
        } else if (command instanceof Command.RetireKeys retire) {
            out.tag(RETIRE_KEYS).number(retire.epoch()).number(retire.throughRevision());
        } else if (command instanceof Command.AcknowledgeEvents acknowledge) {
            bySession(out.tag(ACKNOWLEDGE_EVENTS), acknowledge.seqs());
        } else if (command instanceof Command.NoteTimeLeft notes) {
            bySession(out.tag(NOTE_TIME_LEFT).number(notes.epoch()), notes.closesMs());
            bySession(out, notes.leasesMs());
        } else if (command instanceof Command.Invalidate invalidate) {
            Fields.list(out.tag(INVALIDATE), invalidate.entries(), CommandCodec::copies);
        } else if (command instanceof Command.StretchLeases stretch) {
            out.tag(STRETCH_LEASES).number(stretch.epoch()).bool(stretch.stretched());
        } else if (command instanceof Command.RemoveEmptied remove) {
            Fields.name(out.tag(REMOVE_EMPTIED), remove.name());
            out.number(remove.childRevision());
        } else if (command instanceof Command.AnnounceEpoch announce) {
            out.tag(ANNOUNCE_EPOCH).number(announce.epoch()).text(announce.after());
        } else if (command instanceof Command.ForgetVersions forget) {
            Fields.list(out.tag(FORGET_VERSIONS), forget.positions(), Values::position);
        } else if (command instanceof Command.SetTime time) {
            out.tag(SET_TIME).number(time.ms());
        } else if (command instanceof Command.LimitHeap limit) {
            out.tag(LIMIT_HEAP).number(limit.bytes());
        } else if (command instanceof Command.Continue next) {
            out.tag(CONTINUE).number(next.chunkSize()).number(next.turn());
        } else if (command instanceof Command.ForgetKey forget) {
            out.tag(FORGET_KEY)
                    .bool(forget.scope().inSession())
                    .text(forget.scope().name())
                    .text(forget.key());
        } else if (command instanceof Command.CompareDigest compare) {
            digestSlot(out.tag(COMPARE_DIGEST), compare);
            out.fixed64(compare.digest());
        } else {
            throw new InvariantViolation(Check.noCaseFor(command));
        }
    }

    private static void write(WireWriter out, Command.Client client) {
        if (client.rules() == Feature.FIRST_RULES) {
            out.tag(FORMAT).tag(CLIENT).number(client.epoch());
        } else if (client.rules() == Feature.CHECKED_SIZES.rules()) {
            out.tag(FORMAT).tag(CLIENT).marked(client.epoch(), client.rules());
        } else {
            out.tag(FORMAT_WITH_RULES).tag(client.rules()).tag(CLIENT).number(client.epoch());
        }
        write(out, client.requestId());
        RequestCodec.write(out, client.call());
        if (Feature.ACTORS.isIn(client.rules())) {
            out.text(client.call().actor());
        }
        if (Feature.FORGET_KEY.isIn(client.rules())) {
            Fields.optional(out, client.call().keyToForget(), WireWriter::text);
        }
    }

    /**
     * While a member may run a version without {@link Feature#LEVELS}, the level is in the spare bits of a {@code RetireKeys} for
     * epoch 0, which changes nothing in any version.
     */
    private static void write(WireWriter out, ClusterVersion level) {
        if (Feature.LEVELS.isKnownTo(level.oldest())) {
            out.tag(FORMAT_OF_LEVEL).number(level.reached()).number(level.oldest());
        } else {
            out.tag(FORMAT).tag(RETIRE_KEYS).marked(0, level.reached()).marked(0, level.oldest());
        }
    }

    /** Decodes a command. Throws {@link WireException} if the bytes are not a command of a known format. */
    public static Command decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        int format = in.tag();
        Command command = switch (format) {
            case FORMAT -> read(in);
            case FORMAT_WITH_RULES -> withRules(in);
            case FORMAT_OF_LEVEL -> level(in.smallNumber(), in.smallNumber());
            default -> throw WireException.ofNewerVersion("a command of format " + format);
        };
        in.expectEnd();
        return command;
    }

    private static Command level(int reached, int oldest) {
        ClusterVersion level = new ClusterVersion(reached, oldest);
        if (oldest < Version.FIRST || oldest > reached || reached > Version.HIGHEST) {
            throw new WireException("no cell has the " + level);
        }
        if (level.oldest() > Version.CURRENT) {
            throw WireException.ofNewerVersion("a cell that has finished its upgrade to version " + level.oldest());
        }
        return new Command.RaiseLevel(level);
    }

    private static Command retireKeys(WireReader in) {
        int reached = in.mark();
        long epoch = in.number();
        int oldest = in.mark();
        long throughRevision = in.number();
        return reached > 0 && oldest > 0 ? level(reached, oldest) : new Command.RetireKeys(epoch, throughRevision);
    }

    private static Command withRules(WireReader in) {
        int rules = in.tag();
        boolean isKnown = Feature.versionThatReads(rules) > Version.FIRST;
        int tag = isKnown ? in.tag() : 0;
        if (tag == CLIENT) {
            return client(in, rules);
        } else if (tag == EXPIRE_SESSIONS && rules == Feature.OWNERS.rules()) {
            return new Command.ExpireSessions(rules, in.number(), Fields.list(in, WireReader::text));
        }
        throw WireException.ofNewerVersion("a command with rules " + rules);
    }

    private static Command read(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case CLIENT -> client(in, in.mark() == 0 ? Feature.FIRST_RULES : Feature.CHECKED_SIZES.rules());
            case START_EPOCH -> new Command.StartEpoch(in.smallNumber(), in.fixed64());
            case EXPIRE_SESSIONS -> new Command.ExpireSessions(in.number(), Fields.list(in, WireReader::text));
            case WITHDRAW -> new Command.Withdraw(Fields.name(in), in.text(), in.number());
            case RETIRE_KEYS -> retireKeys(in);
            case COMPARE_DIGEST -> compareDigest(in);
            case END_LOCK_DELAY -> new Command.EndLockDelay(Fields.name(in), in.number());
            case ACKNOWLEDGE_EVENTS -> new Command.AcknowledgeEvents(bySession(in));
            case NOTE_TIME_LEFT -> new Command.NoteTimeLeft(in.number(), bySession(in), bySession(in));
            case INVALIDATE -> new Command.Invalidate(Fields.list(in, CommandCodec::copies));
            case STRETCH_LEASES -> new Command.StretchLeases(in.number(), in.bool());
            case REMOVE_EMPTIED -> new Command.RemoveEmptied(Fields.name(in), in.number());
            case ANNOUNCE_EPOCH -> new Command.AnnounceEpoch(in.number(), in.text());
            case FORGET_VERSIONS -> new Command.ForgetVersions(Fields.list(in, Values::position));
            case SET_TIME -> new Command.SetTime(in.number());
            case LIMIT_HEAP -> new Command.LimitHeap(in.number());
            case CONTINUE -> new Command.Continue(in.smallNumber(), in.number());
            case FORGET_KEY -> new Command.ForgetKey(new KeyOutcomes.Scope(in.bool(), in.text()), in.text());
            default -> throw Fields.unknown("command", tag);
        };
    }

    private static Command client(WireReader in, int rules) {
        long epoch = in.number();
        RequestId requestId = readRequestId(in);
        ClientCall call = RequestCodec.read(in);
        if (Feature.ACTORS.isIn(rules)) {
            call = call.by(in.text());
        }
        if (Feature.FORGET_KEY.isIn(rules)) {
            call = call.forgetting(Fields.optional(in, WireReader::text));
        }
        if (!(call.request() instanceof Request.Write)) {
            throw new WireException("a command must be a write");
        }
        return new Command.Client(rules, epoch, requestId, call);
    }

    /**
     * Writes the slot of a digest, inverted if the digest is of a later version than 1. A replica of version 1 then reads a
     * slot that it never reaches, and does not compare digests of different versions.
     */
    private static void digestSlot(WireWriter out, Command.CompareDigest compare) {
        if (compare.version() == Version.FIRST) {
            out.number(compare.slot());
        } else {
            out.marked(~compare.slot(), compare.version());
        }
    }

    private static Command compareDigest(WireReader in) {
        int version = in.mark();
        long slot = in.number();
        return version == 0
                ? new Command.CompareDigest(Version.FIRST, slot, in.fixed64())
                : new Command.CompareDigest(version, ~slot, in.fixed64());
    }

    /** Writes a request id as part of a larger record. */
    public static void write(WireWriter out, RequestId requestId) {
        out.number(requestId.replicaId()).number(requestId.incarnation());
        out.number(requestId.callId()).number(requestId.answeredBelow());
    }

    /** See {@link #write}. */
    public static RequestId readRequestId(WireReader in) {
        return new RequestId(in.smallNumber(), in.number(), in.number(), in.number());
    }

    private static void bySession(WireWriter out, Map<String, Long> numbers) {
        out.number(numbers.size());
        numbers.forEach((session, number) -> out.text(session).number(number));
    }

    private static Map<String, Long> bySession(WireReader in) {
        Map<String, Long> numbers = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            numbers.put(in.text(), in.number());
        }
        return numbers;
    }

    private static void copies(WireWriter out, Command.Invalidate.Entries copies) {
        Fields.name(out, copies.name());
        Fields.list(out, copies.sessions(), WireWriter::text);
    }

    private static Command.Invalidate.Entries copies(WireReader in) {
        return new Command.Invalidate.Entries(Fields.name(in), Fields.list(in, WireReader::text));
    }
}
