package io.lockservice.server.zookeeper;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.zookeeper.RequestPipeline.PendingRequest;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.share.FairLimiter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one connection that are in flight. They need not wait for each other, although the way to the leader can lose or reorder
 * them: each names the turn of the one before, see {@link Request.Guard.Turn}. So a write that comes too early does nothing, and neither do
 * those after it. They are all sent again, with turns that no earlier attempt can follow.
 */
final class WritePipeline {
    private static final int WINDOW = 256;
    private static final long RETRY_MS = 20;

    /** What the limit of connections allows for anyway. */
    private static final int FREE_BYTES = 2 << 10;

    private final ConnectionWaits waits;
    private final Caller caller;
    private final PortLog.Client log;
    private final String session;
    private final int timeoutMs;
    private final int mostBytes;
    private final Runnable onProgress;
    private final Deque<Sent> sent = new ArrayDeque<>(2);
    private final FairLimiter.Part memory;

    /** The turn that this connection gave the session. Any other connection's turns are far from it. */
    private final long firstTurn;

    private long lastTurn;
    private long extraBytes;
    private boolean waitsToRetry;

    /** A write, and what has become of its latest attempt. */
    private static final class Sent {
        final PendingRequest call;
        final WriteRequest write;
        final boolean isTooLarge;
        long turn;
        boolean followsAnother;

        @Nullable
        Answer answer;

        Sent(PendingRequest call, WriteRequest write, boolean isTooLarge) {
            this.isTooLarge = isTooLarge;
            this.call = call;
            this.write = write;
        }
    }

    /** The reply to a write. The client may get it once this replica has applied {@code revision}. */
    record Outcome(PendingRequest call, FrameWriter reply, long revision) {}

    WritePipeline(
            ConnectionWaits waits,
            Caller caller,
            PortLog.Client log,
            Handshake.Opened opened,
            int timeoutMs,
            int mostFrameBytes,
            Runnable onProgress) {
        this.waits = waits;
        this.caller = caller;
        this.log = log;
        this.session = opened.session();
        this.firstTurn = opened.turn();
        this.lastTurn = firstTurn;
        this.timeoutMs = timeoutMs;
        this.mostBytes = mostFrameBytes + WriteRequest.MAX_EXTRA_BYTES;
        this.memory = caller.share(Limit.TRANSLATION_BYTES);
        this.onProgress = onProgress;
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    boolean hasRoom() {
        return !waitsToRetry && sent.size() < WINDOW;
    }

    /** Takes the memory of the next write, which is given back with its outcome. Returns false if the tenant has had its share. */
    boolean reserve(PendingRequest call) {
        return memory.resize(extraBytes + call.extraBytes() - FREE_BYTES);
    }

    void add(PendingRequest call, WriteRequest write) {
        extraBytes += call.extraBytes();
        Sent next = new Sent(call, write, isTooLarge(write));
        send(next, !sent.isEmpty());
        sent.add(next);
    }

    private boolean isTooLarge(WriteRequest write) {
        if (write.parts() <= 1) {
            return false;
        }
        Request all = write.transaction(new Request.Guard.Turn(lastTurn, lastTurn));
        return write.repeatsLoginsTooOften() || MeasuredCall.lengthOf(waits.callOf(all, session)) > mostBytes;
    }

    private void send(Sent next, boolean followsAnother) {
        long turn = ++lastTurn;
        next.turn = turn;
        next.followsAnother = followsAnother;
        next.answer = null;
        Request request = next.write.transaction(new Request.Guard.Turn(followsAnother ? turn - 1 : firstTurn, turn));
        if (next.isTooLarge) {
            next.answer = new Answer(new Reply.Failed(WriteRequest.TOO_LARGE), 0, 0, 0, 0);
            return;
        }
        waits.call(request, session, timeoutMs, answer -> {
            if (next.turn == turn) {
                next.answer = answer;
                onProgress.run();
            }
        });
    }

    private void sendAgain() {
        waitsToRetry = false;
        boolean followsAnother = false;
        for (Sent each : sent) {
            send(each, followsAnother);
            followsAnother = true;
        }
    }

    /** Takes the oldest write if its outcome is known; else returns null. Throws {@link Disconnect} if that will never be known. */
    @Nullable
    Outcome poll() {
        Sent oldest = sent.peek();
        Answer answer = oldest == null || waitsToRetry ? null : oldest.answer;
        if (oldest == null || answer == null) {
            return null;
        }
        int xid = oldest.call.xid();
        if (answer.reply() instanceof Reply.Transacted done) {
            if (done.succeeded()) {
                return finish(oldest.write.reply(xid, done), answer);
            } else if (!oldest.followsAnother) {
                throw new Disconnect(Reason.SESSION_MOVED, "the session has moved to another connection");
            }
            sendAgain();
            return poll();
        }
        Problem problem = ((Reply.Failed) answer.reply()).problem();
        if (problem.code() == ProblemCode.OVERLOADED
                && TimeUnit.NANOSECONDS.toMillis(oldest.call.ageNanos()) < timeoutMs) {
            // ZooKeeper makes its clients wait, and programs do not expect an error here.
            ErrorReply.report(caller, problem, null);
            waitsToRetry = true;
            waits.after(RETRY_MS, () -> {
                sendAgain();
                onProgress.run();
            });
            return null;
        }
        return finish(oldest.write.reply(xid, problem, caller, log), answer);
    }

    private Outcome finish(FrameWriter reply, Answer answer) {
        PendingRequest call = sent.remove().call;
        extraBytes -= call.extraBytes();
        memory.give(Math.min(memory.amount(), call.extraBytes()));
        return new Outcome(call, reply, answer.revision());
    }

    /** The connection has ended. */
    void close() {
        memory.giveAll();
    }
}
