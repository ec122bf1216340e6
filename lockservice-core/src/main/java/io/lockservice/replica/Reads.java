package io.lockservice.replica;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import java.util.ArrayDeque;
import java.util.function.Function;

/**
 * Limits the replies that one step builds. All of them are in the heap together until the step is over, and thousands of clients may
 * ask for long lists at the same moment.
 */
final class Reads {
    private static final Reply TOO_MANY = new Reply.Failed(new Problem(
            ProblemCode.OVERLOADED, "too many long lists are asked for at once; nothing was done, try again"));

    /** A search that finds nothing takes about as long as a list of this size. */
    private static final int SEARCH_BYTES = ReplySize.PAGE_BYTES / 4;

    private final Function<ClientCall, Reply> read;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long mostBytes = Long.MAX_VALUE;
    private long bytes;

    /** {@code read} answers a read from this replica's state. */
    Reads(Function<ClientCall, Reply> read) {
        this.read = read;
    }

    /** Sets the size of the lists in the replies of one step, see {@link ReplySize}. One reply is always possible. */
    void limit(long stepBytes) {
        mostBytes = Math.max(ReplySize.PAGE_BYTES, stepBytes);
    }

    /** Starts a step with the reads that had no room in earlier ones. */
    void startStep() {
        bytes = 0;
        while (bytes < mostBytes && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    /** Whether reads wait for the next step. */
    boolean areWaiting() {
        return !waiting.isEmpty();
    }

    /** Runs an action that reads in this step if there is room, else in a later one. Streams of events cannot take a refusal. */
    void whenRoom(Runnable reading) {
        if (bytes < mostBytes && waiting.isEmpty()) {
            reading.run();
        } else {
            waiting.add(reading);
        }
    }

    /** Answers a read, or refuses it if its reply can be long and this step has no room. */
    Reply now(ClientCall call) {
        if (bytes >= mostBytes && !isShort(call.request())) {
            return TOO_MANY;
        }
        Reply reply = read.apply(call);
        boolean isSearch = call.request() instanceof Request.ListDescendants list
                && !list.contains().isEmpty();
        bytes += Math.max(ReplySize.of(reply), isSearch ? SEARCH_BYTES : 0);
        return reply;
    }

    /** A reply shares the content of a file with the state. */
    private static boolean isShort(Request request) {
        return request instanceof Request.ReadFile
                || request instanceof Request.GetStat
                || request instanceof Request.CheckSequencer
                || request instanceof Request.GetCell;
    }
}
