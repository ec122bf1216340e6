package io.lockservice.client.engine;

import io.lockservice.SessionExpiredException;
import io.lockservice.UnavailableException;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Response;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls of a session. Calls wait while the session is in jeopardy (Burrows, section 2.8), so that the
 * application's calls are not partly executed if the session turns out to have ended. This class must be used only on
 * the client's event loop.
 */
public final class SessionCalls {
    static final String HEADER = "Lockservice-Session";

    /** Matches a session ID in a path, either alone or as the part of a handle ID before the dot. */
    private static final Pattern NAMED_SESSION =
            Pattern.compile("(?:^" + Paths.SESSIONS + "/|^" + Paths.HANDLES + "/|[?&]handle=)([^/?&.]+)");

    private final Failover failover;
    private final String session;
    private final Owner owner;
    private final Set<CellCall<?>> waiting = new LinkedHashSet<>();
    private final SpentKeys spentKeys = new SpentKeys();

    private @Nullable OwnWrites ownWrites;

    /** The session that the calls belong to. */
    public interface Owner {
        /** Returns why the session has ended, or null if it has not. */
        @Nullable
        SessionExpiredException endReason();

        boolean isInJeopardy();

        /** Reports that the cell has rejected a call because the session has ended. */
        void expired(SessionExpiredException reason);
    }

    /** Creates the calls of the session with the ID {@code session}. */
    public SessionCalls(Failover failover, String session, Owner owner) {
        this.failover = failover;
        this.session = session;
        this.owner = owner;
    }

    String id() {
        return session;
    }

    /** Reports each call to the tracker of the session's own writes before it is sent. */
    public void trackWrites(OwnWrites value) {
        ownWrites = value;
    }

    /** Creates a call for {@link Loop#start}. Its deadline counts from now. Any thread may call this method. */
    public <T> CellCall<T> newCall(ApiRequest request, Function<Response, T> reader) {
        CellCall<T> call = new CellCall<>(failover, this, request, result -> reader.apply(result.response()));
        call.setDeadline(failover.deadlineFromNow(request));
        return call;
    }

    /** Sends the call, lets it wait if the session is in jeopardy, or fails it if the session has ended. */
    void admit(CellCall<?> call) {
        SessionExpiredException endReason = owner.endReason();
        if (endReason != null) {
            call.fail(endReason);
        } else if (owner.isInJeopardy()) {
            waiting.add(call);
            call.setTimer(failover.withinMs(call.request), () -> call.fail(inJeopardy()));
        } else {
            send(call);
        }
    }

    /** Sends the waiting calls, because the session is safe again. */
    public void safe() {
        for (CellCall<?> each : List.copyOf(waiting)) {
            // Sending one call may have ended another.
            if (waiting.remove(each)) {
                each.stopTimer();
                send(each);
            }
        }
    }

    /** Fails the waiting calls, because the session has ended. */
    public void ended(SessionExpiredException reason) {
        List.copyOf(waiting).forEach(each -> each.fail(reason));
    }

    private void send(CellCall<?> call) {
        call.start(spentKeys, ownWrites == null ? null : ownWrites.sending(call.request));
    }

    /** Records that a call has failed, whether or not it was sent. */
    void failed(CellCall<?> call, Throwable failure) {
        waiting.remove(call);
        if (failure instanceof SessionExpiredException expired && !isAboutAnotherSession(call.request)) {
            owner.expired(expired);
        }
    }

    /**
     * Returns whether the path names another session, directly or through a handle. An expiry error may then refer to
     * that session. If this session has expired, the next keep-alive detects it.
     */
    private boolean isAboutAnotherSession(ApiRequest request) {
        Matcher named = NAMED_SESSION.matcher(request.path());
        while (named.find()) {
            if (!named.group(1).equals(session)) {
                return true;
            }
        }
        return false;
    }

    private UnavailableException inJeopardy() {
        return new UnavailableException(
                "in-jeopardy",
                "not executed: the lease of " + session + " expired, and the cell did not respond in time"
                        + failover.retries().connection().authenticationHint() + ". Try again later",
                null);
    }
}
