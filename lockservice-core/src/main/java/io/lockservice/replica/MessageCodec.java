package io.lockservice.replica;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.TraceId;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.api.codec.RequestCodec;
import io.lockservice.api.codec.Values;
import io.lockservice.bootstrap.BootstrapMessageCodec;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.log.DiskSpace;
import io.lockservice.paxos.PaxosMessageCodec;
import io.lockservice.replica.Message.Finding;
import io.lockservice.replica.peers.PeerReport;
import io.lockservice.request.Footprint;
import io.lockservice.transfer.TransferMessage;
import io.lockservice.transfer.TransferMessageCodec;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Version;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Message} as a tag, followed by the fields in the order of the record. A tag never changes its
 * meaning, and fields are only added at the end. Messages contain only what the {@link Version} of the receiver knows.
 * Stateless.
 */
public final class MessageCodec {
    private static final int CONSENSUS = 1;
    private static final int FORWARD = 2;
    private static final int FORWARD_ANSWER = 3;
    private static final int TRANSFERRING = 4;
    private static final int BOOTSTRAPPING = 5;
    private static final int FIRST_STATE_DIGEST = 6;
    private static final int ROOM = 7;
    private static final int FORWARD_OUTDATED = 8;
    private static final int KEEP_ALIVE_GONE = 9;
    private static final int STATE_DIGEST = 10;
    private static final int RENUMBER = 11;
    private static final int HEAP_FULL = 12;
    private static final int FORWARD_BY_ACTOR = 13;
    private static final int FORWARD_IN_TRACE = 14;
    private static final int FORWARD_FORGETTING = 15;
    private static final int HEAP_SIZE = 16;
    private static final int DELAYED = 17;
    private static final int CHECK_AGAIN = 18;
    private static final int CHECKED_AGAIN = 19;
    private static final int CHECK_FINDING = 20;
    private static final int REPORT = 21;
    private static final int BACKLOG = 22;
    private static final int PIECE = 23;
    private static final int ASK_POSITION = 24;
    private static final int POSITION = 25;

    private MessageCodec() {}

    /** Whether a replica that runs {@code version} understands {@code message}. */
    public static boolean isKnownTo(int version, Message message) {
        if (message instanceof Message.Bootstrapping bootstrap) {
            return BootstrapMessageCodec.isKnownTo(version, bootstrap.message());
        }
        Feature needed = featureOf(message);
        return needed == null || needed.isKnownTo(version);
    }

    /** Null for a message that every version understands. */
    private static @Nullable Feature featureOf(Message message) {
        if (message instanceof Message.Forward forward) {
            return Footprint.of(forward.call().request()).feature();
        } else if (message instanceof Message.StateDigest || message instanceof Message.HeapFull) {
            return Feature.REPORTS;
        } else if (message instanceof Message.Report) {
            return Feature.PEER_REPORTS;
        } else if (message instanceof Message.Backlog || message instanceof Message.Piece) {
            return Feature.PIECES;
        } else if (message instanceof Message.AskPosition || message instanceof Message.Position) {
            return Feature.FOLLOWER_READS;
        } else if (message instanceof Message.HeapSize) {
            return Feature.TOLD_HEAPS;
        } else if (message instanceof Message.Delayed) {
            return Feature.TOLD_READERS;
        } else if (message instanceof Message.Transferring file && file.message() instanceof TransferMessage.Behind) {
            return Feature.FRESH_CHECKPOINTS;
        } else if (message instanceof Message.CheckedAgain reply
                && (reply.finding() == Finding.UNABLE || reply.finding() == Finding.LATE)) {
            // An earlier version would take this for a failure of the instance.
            return Feature.CHECK_DETAILS;
        } else if (message instanceof Message.OfChecks) {
            return Feature.STATUSES;
        }
        return message instanceof Message.Renumber ? Feature.RENUMBERING : null;
    }

    /** Appends {@code message} to {@code out}, for a receiver that runs the current version. */
    public static void write(Message message, WireWriter out) {
        write(message, Version.CURRENT, out);
    }

    /** Appends {@code message} to {@code out}, for a receiver that runs {@code version} and understands the message. */
    public static void write(Message message, int version, WireWriter out) {
        if (message instanceof Message.Consensus consensus) {
            PaxosMessageCodec.write(consensus.message(), version, out.tag(CONSENSUS));
        } else if (message instanceof Message.Transferring transferring) {
            TransferMessageCodec.write(transferring.message(), out.tag(TRANSFERRING));
        } else if (message instanceof Message.Bootstrapping bootstrap) {
            BootstrapMessageCodec.write(bootstrap.message(), out.tag(BOOTSTRAPPING));
        } else if (message instanceof Message.Room said) {
            writeRoom(said.room(), out.tag(ROOM));
        } else if (message instanceof Message.Forward forward) {
            write(forward, version, out);
        } else if (message instanceof Message.ForwardAnswer answer) {
            out.tag(FORWARD_ANSWER).number(answer.incarnation()).number(answer.callId());
            out.number(answer.sequence());
            ReplyCodec.write(out, answer.answer());
        } else if (message instanceof Message.ForwardOutdated outdated) {
            out.tag(FORWARD_OUTDATED).number(outdated.incarnation());
            out.number(outdated.callId()).number(outdated.sequence());
        } else if (message instanceof Message.AskPosition ask) {
            out.tag(ASK_POSITION).number(ask.incarnation()).number(ask.question());
        } else if (message instanceof Message.Position position) {
            out.tag(POSITION).number(position.incarnation());
            out.number(position.question()).number(position.slot());
        } else if (message instanceof Message.CallGone gone) {
            out.tag(KEEP_ALIVE_GONE).number(gone.incarnation()).number(gone.callId());
        } else if (message instanceof Message.Report said) {
            said.report().write(out.tag(REPORT));
        } else if (message instanceof Message.Backlog backlog) {
            out.tag(BACKLOG).bool(backlog.exists());
        } else if (message instanceof Message.Piece piece) {
            out.tag(PIECE).bool(piece.isOfCall()).number(piece.checksum());
            out.number(piece.length()).number(piece.offset()).bytes(piece.bytes());
        } else if (message instanceof Message.HeapFull) {
            out.tag(HEAP_FULL);
        } else if (message instanceof Message.HeapSize size) {
            out.tag(HEAP_SIZE).number(size.limitBytes());
        } else if (message instanceof Message.Delayed delayed) {
            out.tag(DELAYED)
                    .number(delayed.incarnation())
                    .number(delayed.callId())
                    .text(delayed.awaited());
        } else if (message instanceof Message.CheckAgain question) {
            out.tag(CHECK_AGAIN)
                    .number(question.number())
                    .text(question.instance().path());
        } else if (message instanceof Message.CheckedAgain reply) {
            write(reply, version, out);
        } else if (message instanceof Message.Renumber renumber) {
            out.tag(RENUMBER).number(renumber.incarnation());
            out.number(renumber.callId()).number(renumber.sequence()).number(renumber.known());
        } else if (message instanceof Message.StateDigest state) {
            out.tag(STATE_DIGEST).number(state.version());
            out.number(state.slot()).fixed64(state.digest());
        } else {
            throw new InvariantViolation(Check.noCaseFor(message));
        }
    }

    @SuppressWarnings("EnumOrdinal") // Finding keeps its order.
    private static void write(Message.CheckedAgain reply, int version, WireWriter out) {
        if (Feature.CHECK_DETAILS.isKnownTo(version)) {
            out.tag(CHECK_FINDING).number(reply.number()).tag(reply.finding().ordinal());
            out.text(reply.reason()).text(reply.target());
        } else {
            out.tag(CHECKED_AGAIN).number(reply.number()).bool(reply.finding() == Finding.PASSED);
        }
    }

    private static void write(Message.Forward forward, int version, WireWriter out) {
        ClientCall call = Feature.OWNERS.isKnownTo(version)
                ? forward.call()
                : forward.call().withoutOperator();
        String forget = Feature.FORGET_KEY.isKnownTo(version) ? call.keyToForget() : null;
        if (forget != null) {
            // The usual message follows.
            out.tag(FORWARD_FORGETTING).text(forget);
        }
        TraceId trace = Feature.TRACES.isKnownTo(version) ? call.trace() : null;
        boolean namesActor = trace != null
                || (Feature.ACTORS.isKnownTo(version) && !call.actor().isEmpty());
        int plain = namesActor ? FORWARD_BY_ACTOR : FORWARD;
        CommandCodec.write(
                out.tag(trace == null ? plain : FORWARD_IN_TRACE).number(forward.sequence()), forward.requestId());
        RequestCodec.write(
                out.number(forward.waitLeftMs()),
                call.withFilesView(call.filesView() && Feature.FILES_VIEW.isKnownTo(version)));
        if (namesActor) {
            out.text(call.actor());
        }
        if (trace != null) {
            Values.trace(out, trace);
        }
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws WireException if the bytes are not a message of this version
     */
    public static Message read(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case CONSENSUS -> new Message.Consensus(PaxosMessageCodec.read(in));
            case FORWARD, FORWARD_BY_ACTOR, FORWARD_IN_TRACE -> readForward(tag, null, in);
            case FORWARD_FORGETTING -> {
                String forget = in.text();
                yield readForward(in.tag(), forget, in);
            }
            case KEEP_ALIVE_GONE -> new Message.CallGone(in.number(), in.number());
            case FORWARD_OUTDATED -> new Message.ForwardOutdated(in.number(), in.number(), in.number());
            case ASK_POSITION -> new Message.AskPosition(in.number(), in.number());
            case POSITION -> new Message.Position(in.number(), in.number(), in.number());
            case DELAYED -> new Message.Delayed(in.number(), in.number(), in.text());
            case CHECK_AGAIN -> new Message.CheckAgain(in.number(), new Name(in.text()));
            case CHECKED_AGAIN ->
                new Message.CheckedAgain(in.number(), in.bool() ? Finding.PASSED : Finding.NOT_PASSED, "", "");
            case CHECK_FINDING -> new Message.CheckedAgain(in.number(), readFinding(in), in.text(), in.text());
            case RENUMBER -> new Message.Renumber(in.number(), in.number(), in.number(), in.number());
            case FORWARD_ANSWER ->
                new Message.ForwardAnswer(in.number(), in.number(), in.number(), ReplyCodec.read(in));
            case TRANSFERRING -> new Message.Transferring(TransferMessageCodec.read(in));
            case BOOTSTRAPPING -> new Message.Bootstrapping(BootstrapMessageCodec.read(in));
            case FIRST_STATE_DIGEST -> new Message.StateDigest(Version.FIRST, in.number(), in.fixed64());
            case STATE_DIGEST -> new Message.StateDigest(in.smallNumber(), in.number(), in.fixed64());
            case ROOM -> new Message.Room(readRoom(in));
            case REPORT -> new Message.Report(PeerReport.read(in));
            case BACKLOG -> new Message.Backlog(in.bool());
            case PIECE -> readPiece(in);
            case HEAP_FULL -> new Message.HeapFull();
            case HEAP_SIZE -> new Message.HeapSize(in.number());
            default -> throw new WireException("no message has the tag " + tag);
        };
    }

    private static Message readPiece(WireReader in) {
        Message.Piece piece = new Message.Piece(in.bool(), in.number(), in.smallNumber(), in.smallNumber(), in.bytes());
        if (piece.length() > Message.Piece.MAX_LENGTH || piece.bytes().length > piece.length() - piece.offset()) {
            throw new WireException("a piece that fits into no message");
        }
        return piece;
    }

    private static Message readForward(int tag, @Nullable String forget, WireReader in) {
        long sequence = in.number();
        RequestId requestId = CommandCodec.readRequestId(in);
        long waitLeftMs = in.number();
        ClientCall plain = RequestCodec.read(in).forgetting(forget);
        ClientCall call = switch (tag) {
            case FORWARD -> plain;
            case FORWARD_BY_ACTOR -> plain.by(in.text());
            case FORWARD_IN_TRACE -> plain.by(in.text()).in(Values.trace(in));
            default -> throw new WireException("no forwarded call has the tag " + tag);
        };
        return new Message.Forward(sequence, requestId, waitLeftMs, call);
    }

    @SuppressWarnings("EnumOrdinal")
    private static Finding readFinding(WireReader in) {
        int tag = in.tag();
        if (tag < 0 || tag >= Finding.values().length) {
            throw new WireException("no finding of a check has the tag " + tag);
        }
        return Finding.values()[tag];
    }

    private static void writeRoom(DiskSpace room, WireWriter out) {
        out.tag(
                switch (room) {
                    case ENOUGH -> 0;
                    case LOW -> 1;
                    case NONE -> 2;
                });
    }

    private static DiskSpace readRoom(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 0 -> DiskSpace.ENOUGH;
            case 1 -> DiskSpace.LOW;
            case 2 -> DiskSpace.NONE;
            default -> throw new WireException("no room on a disk has the tag " + tag);
        };
    }
}
