package io.lockservice.server.http.exchange;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.driver.CheckpointProgress;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.RequestHeaders;
import io.lockservice.server.http.transport.ReplyStream;
import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What long polls, streams and downloads need: reads of this replica's own state, notifications of changes, and timers. Callbacks
 * run on the connection's event loop. If one throws, the exception becomes the reply. Not thread-safe.
 */
public final class EventSource {
    private final Exchange exchange;
    private final RequestTransport transport;
    private final ServerContext server;
    private final ReplyWriter replies;
    private final RequestHeaders headers;
    private final Context context;

    EventSource(
            Exchange exchange,
            RequestTransport transport,
            ServerContext server,
            ReplyWriter replies,
            RequestHeaders headers) {
        this.exchange = exchange;
        this.transport = transport;
        this.server = server;
        this.replies = replies;
        this.headers = headers;
        this.context = transport.loop();
    }

    /**
     * Reads this replica's state, however old it is. A problem goes to {@code failed} and is not sent to the client.
     */
    public <R extends Reply> void read(
            Request.Read what, Class<R> kind, BiConsumer<Answer, R> next, BiConsumer<Answer, Problem> failed) {
        confirm(what, Long.MAX_VALUE, kind, next, failed);
    }

    /**
     * Same as {@link #read}, for the end of a wait in which nothing has happened. A replica that is cut off would say that for ever, and its
     * client would keep outdated data. So a replica that is not ready reads with {@code maxStaleMs}.
     */
    public <R extends Reply> void confirm(
            Request.Read what,
            long maxStaleMs,
            Class<R> kind,
            BiConsumer<Answer, R> next,
            BiConsumer<Answer, Problem> failed) {
        ask(
                what,
                maxStaleMs,
                answer -> deliver(what, answer, () -> next.accept(answer, kind.cast(answer.reply())), failed));
    }

    /** The first half of {@link #confirm}, for a read whose answer serves several requests. */
    public void ask(Request.Read what, long maxStaleMs, Consumer<Answer> answered) {
        exchange.caller()
                .call(
                        callOf(what),
                        "",
                        Input.Called.NO_ORDERING_KEY,
                        headers.timeoutMs(),
                        server.replica().status().ready() ? Long.MAX_VALUE : maxStaleMs,
                        answer -> exchange.onEventLoop(() -> answered.accept(answer)));
    }

    /** The second half: runs {@code next} unless the answer is a refusal, or the credentials of this request have ended. */
    public void deliver(Request.Read what, Answer answer, Runnable next, BiConsumer<Answer, Problem> failed) {
        exchange.onEventLoop(() -> {
            if (answer.reply() instanceof Reply.Failed refused) {
                exchange.rememberRefused(what);
                failed.accept(answer, refused.problem());
            } else if (!exchange.caller().hasValidCredentials()) {
                exchange.waiting().credentialsEnded();
            } else {
                next.run();
            }
        });
    }

    /** The answer of this replica's present state, if that is newer than its {@code answer} and can tell at once. Else {@code answer}. */
    public Answer renewed(Request.Read what, Answer answer) {
        long revision = server.replica().status().revision();
        Reply now = answer.replica() == replicaId() && revision > answer.revision()
                ? exchange.caller().readNow(callOf(what))
                : null;
        return now == null ? answer : new Answer(now, revision, answer.epoch(), answer.replica(), answer.leader());
    }

    /** The call that {@link #ask} would make. Throws permission-denied if the caller may not make it. */
    public ClientCall checkedCall(Request.Read what) {
        ClientCall call = callOf(what);
        exchange.caller().checkAccess(call);
        return call;
    }

    /** Sends a JSON object ahead of the reply, with the headers added so far. Returns false if the transport cannot do that now. */
    public boolean sendInterim(Answer answer, Buffer object) {
        if (!transport.hasRoomForInterim(object.length())) {
            return false;
        }
        replies.state(answer);
        exchange.endTurn();
        transport.interim(new RequestTransport.Body(ReplyWriter.JSON, object));
        return true;
    }

    private ClientCall callOf(Request.Read what) {
        return new ClientCall(
                what, exchange.caller().principal(), exchange.session().id(), null, null);
    }

    /** Calls {@code happened} after changes that match {@code what}, see {@link ReplicaView#watch}. The returned action ends the watch. */
    public Runnable watch(Request.ReadEvents what, LongConsumer happened) {
        // A refusal of the first read would leave the watch behind.
        checkedCall(what);
        endsWithRightToRead(what.name());
        return exchange.caller()
                .watch(() -> server.replica().watch(what, first -> exchange.onEventLoop(() -> happened.accept(first))));
    }

    /** Ends the request, like one whose client has left, if the caller loses the right to read {@code name}. */
    public void endsWithRightToRead(Name name) {
        exchange.waiting().reads(name);
    }

    /** The id of this replica. */
    public int replicaId() {
        return server.replicaId();
    }

    /** The replicas of the cell, as far as this replica knows. */
    public List<Reply.ReplicaState> replicas() {
        return server.replica().status().cell().replicas();
    }

    /** Whether this replica is an observer. */
    public boolean isObserver() {
        return server.replica().status().observes();
    }

    /** Whether this replica is not ready, and its state may be older than {@code ms}. */
    public boolean isBehind(long ms) {
        var status = server.replica().status();
        return !status.ready() && (status.stateAgeMs() < 0 || status.stateAgeMs() > ms);
    }

    /** How long the client waits for a reply, in milliseconds. */
    public long timeoutMs() {
        return headers.timeoutMs();
    }

    /** The value of Last-Event-ID, or null if there is none. */
    public @Nullable String lastEventId() {
        return transport.headers().single(Header.LAST_EVENT_ID);
    }

    /**
     * Refuses a stream, or ends one that has begun. A temporary problem at the start is sent as a comment in a stream that ends at once,
     * because a browser's {@code EventSource} reconnects after that, but never after a status other than 200 (WHATWG
     * HTML, section 9.2.3).
     */
    public void refuseStream(@Nullable Answer answer, Problem problem) {
        if (problem.code().status() == ProblemCode.OVERLOADED.status()
                && !exchange.waiting().isStream()) {
            exchange.report(problem, null);
            stream(answer, SentEvent.STREAM_TYPE).end(SentEvent.notYet(problem));
        } else {
            exchange.fail(answer, problem);
        }
    }

    /** Begins a stream, which lasts until the client disconnects or the stream is ended. */
    public ReplyStream stream(@Nullable Answer answer, String type) {
        replies.state(answer);
        ReplyStream out =
                exchange.ownConnection("a stream needs a connection of its own: ask for it by HTTP").stream(type);
        exchange.waiting().streams(out, type);
        return out;
    }

    /** Asks for a checkpoint that includes {@code revision}. {@code next} gets null if that fails. The returned action ends the wait. */
    public Runnable checkpoint(long revision, Consumer<CheckpointStorage.@Nullable Stored> next) {
        return exchange.caller().checkpoint(revision, stored -> exchange.onEventLoop(() -> next.accept(stored)));
    }

    /** How far the checkpoint that includes {@code revision} is. */
    public CheckpointProgress checkpointProgress(long revision) {
        return server.replica().checkpointProgress(revision);
    }

    /** Sends the file of a checkpoint as fast as the client reads it. If the file cannot be opened, nothing is sent. */
    public Future<Void> sendFile(CheckpointStorage.Stored stored, String type) {
        transport.state(stored.revision(), stored.epoch(), server.replicaId());
        server.cellId().addToReply(transport);
        Future<Void> sent = exchange.ownConnection("a file needs a connection of its own: ask for it by HTTP")
                .sendFile(stored.file().toAbsolutePath().toString(), type);
        exchange.waiting().sends(sent);
        return sent;
    }

    /** Runs {@code action} after {@code delayMs}. The returned action cancels it. */
    public Runnable after(long delayMs, Runnable action) {
        long timer = context.owner().setTimer(delayMs, _ -> exchange.guard(action));
        return () -> context.owner().cancelTimer(timer);
    }

    /** Runs {@code action} every {@code periodMs}. The returned action ends this. */
    public Runnable every(long periodMs, Runnable action) {
        long timer = context.owner().setPeriodic(periodMs, _ -> exchange.guard(action));
        return () -> context.owner().cancelTimer(timer);
    }

    /** Runs {@code action} if the client disconnects, or its credentials or right end, before the reply is complete. */
    public void whenGone(Runnable action) {
        exchange.waiting().whenGone(action);
    }
}
