package io.lockservice.server.zookeeper;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.CallLengths;
import io.lockservice.share.Returns;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one connection that are on their way. They need not wait for each other, although the way to the leader can lose or reorder
 * them: each names the turn of the one before, see {@link Request.Guard.Turn}. So a write that comes too early does nothing, and neither do
 * those after it. They are all sent again, with turns that no earlier copy can follow.
 */
final class Writes {
    private static final int WINDOW = 256;
    private static final long RETRY_MS = 20;

    /** The names in a transaction are longer than the paths in its request. This limit keeps it far below that of the bus. */
    private static final int MOST_EXTRA_BYTES = 4 << 20;

    private static final Problem TOO_LARGE =
            new Problem(ProblemCode.CONTENT_TOO_LARGE, "a multi of a ZooKeeper client is too large; split it");

    private final Link link;
    private final Guest guest;
    private final String session;
    private final int timeoutMs;
    private final int mostBytes;
    private final Runnable onProgress;
    private final Deque<Sent> sent = new ArrayDeque<>(2);

    /** The turn that this connection gave the session. Any other connection's turns are far from it. */
    private final long firstTurn;

    private long lastTurn;
    private boolean isPaused;

    /** A write, and what has become of its latest copy. */
    private static final class Sent {
        final Call call;
        final Write write;
        long turn;
        boolean followsAnother;

        @Nullable
        Answer answer;

        Sent(Call call, Write write) {
            this.call = call;
            this.write = write;
        }
    }

    /** The reply to a write. The client may get it once this replica has applied {@code revision}. */
    record Outcome(Call call, FrameWriter reply, long revision) {}

    Writes(Link link, Guest guest, Handshake.Opened opened, int timeoutMs, int mostFrameBytes, Runnable onProgress) {
        this.link = link;
        this.guest = guest;
        this.session = opened.session();
        this.firstTurn = opened.turn();
        this.lastTurn = firstTurn;
        this.timeoutMs = timeoutMs;
        this.mostBytes = mostFrameBytes + MOST_EXTRA_BYTES;
        this.onProgress = onProgress;
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    boolean hasRoom() {
        return !isPaused && sent.size() < WINDOW;
    }

    /** Whether the write only deletes, so that no rate holds it back. */
    static boolean givesBack(Write write) {
        Request.Transaction all = write.transaction(new Request.Guard.Turn(null, 0));
        return Returns.is(all) && all.operations().anyMatch(Request.Write.class::isInstance);
    }

    void add(Call call, Write write) {
        Sent next = new Sent(call, write);
        send(next, !sent.isEmpty());
        sent.add(next);
    }

    private void send(Sent next, boolean followsAnother) {
        long turn = ++lastTurn;
        next.turn = turn;
        next.followsAnother = followsAnother;
        next.answer = null;
        Request request = next.write.transaction(new Request.Guard.Turn(followsAnother ? turn - 1 : firstTurn, turn));
        if (next.write.size() > 1 && new CallLengths().of(link.callOf(request, session)) > mostBytes) {
            next.answer = new Answer(new Reply.Failed(TOO_LARGE), 0, 0, 0, 0);
            return;
        }
        link.call(request, session, timeoutMs, answer -> {
            if (next.turn == turn) {
                next.answer = answer;
                onProgress.run();
            }
        });
    }

    private void sendAgain() {
        isPaused = false;
        boolean followsAnother = false;
        for (Sent each : sent) {
            send(each, followsAnother);
            followsAnother = true;
        }
    }

    /** Takes the oldest write if its outcome is known; else returns null. Throws {@link Hangup} if that will never be known. */
    @Nullable
    Outcome poll() {
        Sent oldest = sent.peek();
        Answer answer = oldest == null || isPaused ? null : oldest.answer;
        if (oldest == null || answer == null) {
            return null;
        }
        int xid = oldest.call.xid();
        if (answer.reply() instanceof Reply.Transacted done) {
            if (done.succeeded()) {
                return new Outcome(sent.remove().call, oldest.write.reply(xid, done), answer.revision());
            } else if (!oldest.followsAnother) {
                throw new Hangup("the session has moved to another connection", false);
            }
            sendAgain();
            return poll();
        }
        Problem problem = ((Reply.Failed) answer.reply()).problem();
        if (problem.code() == ProblemCode.OVERLOADED && oldest.call.ageMs() < timeoutMs) {
            // ZooKeeper makes its clients wait, and programs do not expect an error here.
            isPaused = true;
            link.after(RETRY_MS, () -> {
                sendAgain();
                onProgress.run();
            });
            return null;
        }
        guest.refused(problem, oldest.write.target());
        return new Outcome(sent.remove().call, oldest.write.reply(xid, problem), answer.revision());
    }
}
