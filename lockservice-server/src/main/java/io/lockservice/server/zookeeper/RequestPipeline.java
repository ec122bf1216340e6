package io.lockservice.server.zookeeper;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.server.zookeeper.auth.Logins;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameReader;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.OpCode;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of a session on one connection, in their order. Writes that follow each other go to the leader together. Every other
 * request waits for the writes before it, and holds up those after it. A write is answered once this replica has applied it, so every later
 * read at this replica sees it.
 */
final class RequestPipeline {
    /** A client that has to wait, for its rate or for a large change, tries again after this time. */
    private static final long RETRY_MS = 2;

    /** A client that waits for memory tries again after this time. */
    static final long MEMORY_RETRY_MS = 10;

    /** Clients match a reply with this id to no request. */
    private static final int PING_XID = -2;

    /** A request of a client that has no reply yet. */
    static final class PendingRequest {
        /** The objects of a write with one part, and those of another request. */
        static final int WRITE_BYTES = 768;

        private static final int OTHER_BYTES = 64;
        private static final byte[] NONE = {};

        private final int xid;
        private final int op;
        private final int bytes;
        private final long arrivedNanos = System.nanoTime();
        private byte[] frame;
        private long extraBytes;
        private boolean isCounted;
        private boolean hasWaited;

        PendingRequest(byte[] frame) {
            FrameReader header = new FrameReader(frame);
            this.frame = frame;
            xid = header.int32();
            op = header.int32();
            bytes = frame.length + (OpCode.isWrite(op) ? WRITE_BYTES : OTHER_BYTES);
        }

        int xid() {
            return xid;
        }

        int op() {
            return op;
        }

        /** Reads the request from the end of its header. */
        FrameReader body() {
            FrameReader in = new FrameReader(frame);
            in.int64();
            return in;
        }

        /** About the heap that it takes. */
        int bytes() {
            return bytes;
        }

        /** What its transaction takes beyond {@link #bytes}. 0 until that is known. */
        long extraBytes() {
            return extraBytes;
        }

        long ageNanos() {
            return System.nanoTime() - arrivedNanos;
        }
    }

    private final PortContext port;
    private final ConnectionWaits waits;
    private final Caller caller;
    private final ReplyBuffer out;
    private final String session;
    private final SessionLease lease;
    private final LoginProcessor logins;
    private final WatchManager.Watcher watcher;
    private final ReadProcessor reads;
    private final ReplyQueue.Claim replyRoom;
    private final WritePipeline writes;
    private final ClientConnection in;
    private final Deque<PendingRequest> waiting = new ArrayDeque<>(2);
    private final ConnectionStats stats;
    private long openBytes;

    /** Whether the next reply waits for something that will call {@link #resume}. */
    private boolean isHeld;

    /** Whether a timer will try the first waiting request again. The replies to the writes before it go on meanwhile. */
    private boolean triesLater;

    /** The first waiting request, if it is a write that was read already. */
    private @Nullable WriteRequest nextWrite;

    /** Why the connection ends after the reply that is being made, if it does. */
    private @Nullable Disconnect lastWord;

    private boolean isAdvancing;
    private boolean isOver;

    RequestPipeline(
            PortContext port,
            ConnectionWaits waits,
            Caller caller,
            ReplyBuffer out,
            Handshake.Opened opened,
            ClientConnection in) {
        this.port = port;
        this.waits = waits;
        this.caller = caller;
        this.out = out;
        this.in = in;
        stats = in.stats();
        session = opened.session();
        lease = new SessionLease(
                waits, opened, () -> port.replica().status().role().equals("leader"), System::nanoTime, this::advance);
        logins = new LoginProcessor(port, waits, caller, in.log());
        watcher = port.watches().new Watcher(this);
        replyRoom = waits.replyClaim(this::resume);
        reads = new ReadProcessor(port, this, session, watcher, replyRoom);
        writes = new WritePipeline(
                waits, caller, in.log(), opened, lease.timeoutMs(), port.mostFrameBytes(), this::advance);
    }

    SessionLease lease() {
        return lease;
    }

    /** About the heap that the open requests take. */
    long openBytes() {
        return openBytes;
    }

    /** Takes a request. Call {@link #advance} after the last one that has arrived. */
    void received(PendingRequest call) {
        lease.heard();
        if (call.op() == OpCode.PING && !(waiting.isEmpty() && logins.takes(OpCode.PING))) {
            // A ping may overtake other requests, so that a client that waits for its rate keeps its connection.
            answerPing(call.xid(), stats.queued() > 0);
        } else {
            waiting.add(call);
            count(call, 1);
        }
    }

    /** Acts as if a ping had arrived. Like every frame, the reply goes out only while the lease is safe. */
    void assumePing() {
        lease.heard();
        answerPing(PING_XID, true);
    }

    /** A reply that overtakes must not raise the client's zxid: a request behind it may restore watches from the old one. */
    private void answerPing(int xid, boolean overtakes) {
        port.notifier().catchUp();
        long zxid = overtakes ? stats.lastZxid() : port.notifier().revision();
        send(FrameWriter.reply(xid, ErrorCode.OK).at(zxid).toBuffer());
        stats.countAnswered(OpCode.PING, xid, zxid, 0);
    }

    private void count(PendingRequest call, int change) {
        stats.countQueued(change);
        openBytes += (long) change * call.bytes();
        port.stats().countOutstanding(change);
    }

    /** Does all that is possible now. */
    void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            boolean goesOn = true;
            while (goesOn && !isOver && !out.isFull()) {
                goesOn = sendWrite() || (!isHeld && (writes.isEmpty() ? answerOther() : answerWrite()));
            }
        } finally {
            isAdvancing = false;
        }
        if (out.isFull()) {
            // The client may never read, and others need the room.
            reads.dropLists();
        }
        flush();
        in.account();
    }

    private boolean sendWrite() {
        PendingRequest call = waiting.peek();
        if (call == null || !OpCode.isWrite(call.op()) || logins.takes(call.op()) || !writes.hasRoom()) {
            return false;
        }
        WriteRequest write = nextWrite == null ? translate(call) : nextWrite;
        if (write == null) {
            return tryLater(MEMORY_RETRY_MS);
        } else if (!isWithinRate(
                call, caller.count(write.transaction(new Request.Guard.Turn(null, 0)), write.parts()))) {
            nextWrite = write;
            return tryLater(RETRY_MS);
        }
        nextWrite = null;
        writes.add(waiting.remove(), write);
        return true;
    }

    /** Only a transaction that is counted stays in the heap. Null if there is no room; the next try then asks for room first. */
    private @Nullable WriteRequest translate(PendingRequest call) {
        if (call.extraBytes > 0 && !writes.reserve(call)) {
            return null;
        }
        WriteRequest write = new WriteRequest(call.op(), call.body(), port.znodes(), logins(), port.mostParts());
        call.extraBytes = Math.max(0, write.extraBytes() - PendingRequest.WRITE_BYTES);
        if (call.extraBytes > 0 && !writes.reserve(call)) {
            return null;
        }
        call.frame = PendingRequest.NONE;
        return write;
    }

    /** A request waits for the client's rate. {@code tooMany} is reported once, however often the request is tried. */
    private boolean isWithinRate(PendingRequest call, @Nullable Problem tooMany) {
        if (tooMany != null && !call.hasWaited) {
            call.hasWaited = true;
            ErrorReply.report(caller, tooMany, null);
        }
        call.isCounted = tooMany == null;
        return call.isCounted;
    }

    private boolean tryLater(long delayMs) {
        if (!triesLater) {
            triesLater = true;
            waits.after(delayMs, () -> {
                triesLater = false;
                advance();
            });
        }
        return false;
    }

    private void resume() {
        isHeld = false;
        advance();
    }

    private boolean answerWrite() {
        WritePipeline.Outcome outcome = writes.poll();
        if (outcome != null) {
            replyAt(outcome.revision(), outcome.call(), outcome.reply());
        }
        return outcome != null;
    }

    private void replyAt(long revision, PendingRequest call, FrameWriter reply) {
        isHeld = true;
        waits.whenApplied(
                revision,
                () -> waits.whenNotified(() -> {
                    // Clients take the zxid of a write's reply for that of the write, although later ones may be
                    // applied.
                    reply(call, reply, Math.max(revision, stats.lastZxid()));
                    resume();
                }));
    }

    private boolean answerOther() {
        PendingRequest call = waiting.peek();
        if (call == null || (OpCode.isWrite(call.op()) && !logins.takes(call.op()))) {
            return false;
        } else if (call.op() == OpCode.CLOSE) {
            lease.end();
            endAfterReply(Disconnect.byClient());
            return askLeader(new Request.CloseSession(session, 0), FrameWriter.reply(call.xid(), ErrorCode.OK));
        } else if (!call.isCounted && !isWithinRate(call, caller.count(reads.cost(call)))) {
            return tryLater(RETRY_MS);
        } else if (logins.takes(call.op())) {
            return awaitLogin(call);
        } else if (call.op() == OpCode.SYNC) {
            return askLeader(
                    new Request.GetStat(port.znodes().root(), false),
                    FrameWriter.reply(call.xid(), ErrorCode.OK).text(call.body().text()));
        }
        if (!port.notifier().catchUp()) {
            isHeld = true;
            waits.whenNotified(this::resume);
            return false;
        }
        FrameWriter reply = isOver ? null : reads.answer(call.xid(), call.op(), call.body());
        if (replyRoom.isWaiting()) {
            isHeld = true;
            return false;
        } else if (reply == null) {
            return (isOver || reads.wantedNames() == 0)
                    ? tryLater(reads.waitsForMemory() ? MEMORY_RETRY_MS : RETRY_MS)
                    : awaitTurn();
        }
        // Only an unknown request ends the connection here.
        reply(waiting.remove(), reply, lastWord == null ? port.notifier().revision() : -1);
        return true;
    }

    /** Returns whether the reply has come at once. */
    private boolean awaitLogin(PendingRequest call) {
        isHeld = true;
        logins.answer(call, reply -> {
            // ZooKeeper's replies about logins have the zxid 0, because a client restores its watches only after them.
            reply(waiting.remove(), reply, 0);
            resume();
        });
        return !isHeld;
    }

    /** Ends the connection once the current request has its reply. */
    void endAfterReply(Disconnect cause) {
        lastWord = cause;
    }

    /** Thousands of clients may list a directory after the same notification. Returns whether the turn has come at once. */
    private boolean awaitTurn() {
        isHeld = true;
        waits.inTurn(reads.wantedNames(), () -> {
            reads.allowNames();
            resume();
        });
        return !isHeld;
    }

    /** Sends {@code reply} once this replica has the state with which the leader has answered {@code request}. */
    private boolean askLeader(Request request, FrameWriter reply) {
        isHeld = true;
        waits.call(request, session, lease.timeoutMs(), answer -> {
            ProblemCode problem = answer.reply() instanceof Reply.Failed failed
                    ? failed.problem().code()
                    : null;
            if (problem == ProblemCode.OVERLOADED) {
                waits.after(RETRY_MS, this::resume);
            } else if (problem == null
                    || problem == ProblemCode.NO_SUCH_NODE
                    || problem == ProblemCode.PERMISSION_DENIED) {
                replyAt(answer.revision(), waiting.remove(), reply);
            } else {
                throw new Disconnect(((Reply.Failed) answer.reply()).problem());
            }
        });
        return false;
    }

    private void reply(PendingRequest call, FrameWriter reply, long zxid) {
        stats.countSent();
        out.add(reply.at(zxid));
        if (isOver) {
            return;
        }
        count(call, -1);
        port.stats().countAnswered(call.ageNanos());
        stats.countAnswered(call.op(), call.xid(), zxid, call.ageNanos());
        if (in.isReadingPaused()) {
            // Its pings are not read, so it cannot be told from a silent client.
            lease.heard();
        }
        if (lastWord != null) {
            out.end(lastWord);
        }
    }

    /** The connection has ended. The session goes on, unless the client has asked to close it and has not waited for the reply. */
    void close() {
        isOver = true;
        watcher.close();
        logins.close();
        writes.close();
        replyRoom.release();
        reads.dropLists();
        port.stats().countOutstanding(-stats.queued());
        if (waiting.stream().anyMatch(call -> call.op() == OpCode.CLOSE)) {
            caller.call(
                    waits.callOf(new Request.CloseSession(session, 0), session),
                    "",
                    Input.Called.NO_ORDERING_KEY,
                    lease.timeoutMs(),
                    Input.Called.LINEARIZABLE,
                    _ -> {});
        }
    }

    PortLog.Client log() {
        return in.log();
    }

    Caller caller() {
        return caller;
    }

    Logins logins() {
        return logins.logins();
    }

    void send(Buffer frame) {
        stats.countSent();
        out.add(frame);
    }

    void flush() {
        if (lease.isSafe()) {
            out.flush();
        }
    }
}
