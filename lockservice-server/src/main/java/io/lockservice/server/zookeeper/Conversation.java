package io.lockservice.server.zookeeper;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of a session on one connection, in their order. Writes that follow each other go to the leader together. Every other
 * request waits for the writes before it, and holds up those after it. A write is answered once this replica has applied it, so every later
 * read at this replica sees it.
 */
final class Conversation implements Client {
    /** A client that has to wait, for its rate or for a large change, tries again after this time. */
    private static final long RETRY_MS = 2;

    /** The side of the connection that reads. */
    interface Inflow {
        /** Requests may have been answered. */
        void account();

        /** Whether it reads nothing now, not even pings. */
        boolean isPaused();
    }

    private final Port port;
    private final Link link;
    private final Guest guest;
    private final Outflow out;
    private final String session;
    private final Lease lease;
    private final Logins logins = new Logins();
    private final Watches.Watcher watcher;
    private final Reads reads;
    private final Writes writes;
    private final Inflow in;
    private final Deque<Call> waiting = new ArrayDeque<>(2);
    private int openCalls;
    private long openBytes;

    /** Whether the next reply waits for something that will call {@link #resume}. */
    private boolean isHeld;

    /** Whether a timer will try the first waiting request again. The replies to the writes before it go on meanwhile. */
    private boolean triesLater;

    /** The first waiting request, if it is a write that was read already. */
    private @Nullable Write nextWrite;

    private boolean isAdvancing;
    private boolean isOver;

    Conversation(Port port, Link link, Guest guest, Outflow out, Handshake.Opened opened, Inflow in) {
        this.port = port;
        this.link = link;
        this.guest = guest;
        this.out = out;
        this.in = in;
        session = opened.session();
        lease = new Lease(link, session, opened.leaseMs(), opened.remainingMs(), opened.askedNanos(), this::advance);
        watcher = port.watches().new Watcher(this);
        reads = new Reads(port, this, session, watcher);
        writes = new Writes(link, guest, opened, lease.timeoutMs(), port.mostFrameBytes(), this::advance);
    }

    Lease lease() {
        return lease;
    }

    /** About the heap that the open requests take. */
    long openBytes() {
        return openBytes;
    }

    /** Takes a request. Call {@link #advance} after the last one that has arrived. */
    void received(byte[] frame) {
        Call call = new Call(frame);
        lease.heard();
        if (call.op() == Op.PING) {
            // A ping may overtake other requests, so that a client that waits for its rate keeps its connection.
            port.notifier().catchUp();
            send(FrameWriter.reply(call.xid(), Code.OK)
                    .at(port.notifier().revision())
                    .toBuffer());
        } else {
            waiting.add(call);
            count(call, 1);
        }
    }

    private void count(Call call, int change) {
        openCalls += change;
        openBytes += (long) change * call.bytes();
        port.traffic().countOutstanding(change);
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
        Call call = waiting.peek();
        if (call == null || !Op.isWrite(call.op()) || !writes.hasRoom()) {
            return false;
        }
        Write write = nextWrite == null
                ? new Write(call.op(), call.body(), port.znodes(), logins, port.mostParts())
                : nextWrite;
        if (!Writes.givesBack(write) && !call.count(guest, write.size())) {
            nextWrite = write;
            return tryLater();
        }
        nextWrite = null;
        writes.add(waiting.remove(), write);
        return true;
    }

    private boolean tryLater() {
        if (!triesLater) {
            triesLater = true;
            link.after(RETRY_MS, () -> {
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
        Writes.Outcome outcome = writes.poll();
        if (outcome != null) {
            replyAt(outcome.revision(), outcome.call(), outcome.reply());
        }
        return outcome != null;
    }

    private void replyAt(long revision, Call call, FrameWriter reply) {
        isHeld = true;
        link.whenApplied(
                revision,
                () -> link.whenNotified(() -> {
                    reply(call, reply);
                    resume();
                }));
    }

    private boolean answerOther() {
        Call call = waiting.peek();
        if (call == null || Op.isWrite(call.op())) {
            return false;
        } else if (call.op() == Op.CLOSE) {
            lease.end();
            return askLeader(new Request.CloseSession(session, 0), FrameWriter.reply(call.xid(), Code.OK));
        } else if (!call.count(guest, 1)) {
            return tryLater();
        } else if (call.op() == Op.SYNC) {
            return askLeader(
                    new Request.GetStat(port.znodes().root(), false),
                    FrameWriter.reply(call.xid(), Code.OK).text(call.body().text()));
        }
        if (!port.notifier().catchUp()) {
            isHeld = true;
            link.whenNotified(this::resume);
            return false;
        }
        FrameWriter reply = isOver ? null : reads.answer(call.xid(), call.op(), call.body());
        if (reply == null) {
            return (isOver || reads.wantedNames() == 0) ? tryLater() : awaitTurn();
        }
        reply(waiting.remove(), reply);
        return true;
    }

    /** Thousands of clients may list a directory after the same notification. Returns whether the turn has come at once. */
    private boolean awaitTurn() {
        isHeld = true;
        link.inTurn(reads.wantedNames(), () -> {
            reads.allowNames();
            resume();
        });
        return !isHeld;
    }

    /** Sends {@code reply} once this replica has the state with which the leader has answered {@code request}. */
    private boolean askLeader(Request request, FrameWriter reply) {
        isHeld = true;
        link.call(request, session, lease.timeoutMs(), answer -> {
            ProblemCode problem = answer.reply() instanceof Reply.Failed failed
                    ? failed.problem().code()
                    : null;
            if (problem == ProblemCode.OVERLOADED) {
                link.after(RETRY_MS, this::resume);
            } else if (problem == null
                    || problem == ProblemCode.NO_SUCH_NODE
                    || problem == ProblemCode.PERMISSION_DENIED) {
                replyAt(answer.revision(), waiting.remove(), reply);
            } else {
                throw new Hangup(((Reply.Failed) answer.reply()).problem());
            }
        });
        return false;
    }

    private void reply(Call call, FrameWriter reply) {
        send(reply.at(port.notifier().revision()).toBuffer());
        if (isOver) {
            return;
        }
        count(call, -1);
        port.traffic().countAnswered(call.ageNanos());
        if (in.isPaused()) {
            // Its pings are not read, so it cannot be told from a silent client.
            lease.heard();
        }
        if (call.op() == Op.CLOSE) {
            out.end();
        }
    }

    /** The connection has ended. The session goes on, unless the client has asked to close it and has not waited for the reply. */
    void close() {
        isOver = true;
        watcher.close();
        reads.dropLists();
        port.traffic().countOutstanding(-openCalls);
        if (waiting.stream().anyMatch(call -> call.op() == Op.CLOSE)) {
            port.replica()
                    .call(
                            link.callOf(new Request.CloseSession(session, 0), session),
                            lease.timeoutMs(),
                            Input.Called.LINEARIZABLE,
                            answer -> {});
        }
    }

    @Override
    public Guest guest() {
        return guest;
    }

    @Override
    public Logins logins() {
        return logins;
    }

    @Override
    public void send(Buffer frame) {
        out.add(frame);
    }

    @Override
    public void flush() {
        if (lease.isSafe()) {
            out.flush();
        }
    }
}
