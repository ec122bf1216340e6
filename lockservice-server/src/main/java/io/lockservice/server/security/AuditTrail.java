package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.TraceId;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.replica.CallObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the calls of this replica's clients until it knows what they have changed, and records that. A write is recorded when
 * this replica applies it, so neither its client nor a leader has to be there any more. If the replica never sees the write, it
 * records what was asked for.
 *
 * <p>In that case the outcome is {@code unknown} unless the leader has answered, and an operator's deletion has the action
 * {@code delete}.
 *
 * <p>Threading: any thread, but the methods of {@link CallObserver} belong to the replica's steps.
 */
public final class AuditTrail implements Audit, CallObserver, AutoCloseable {
    /**
     * How many calls of {@link #sweep} the trail waits for the command of a call that is over. The command no longer arrives
     * after that.
     */
    static final int SWEEPS = 15;

    /** Maximum number of calls that are over, and still followed. */
    private static final int MAX_ENDED = 10_000;

    /** The author of changes that no client has asked for, such as those of a session that expires. */
    private static final Author THE_CELL =
            new Author(new Identity("the cell", false, Identity.Credentials.NONE, Long.MAX_VALUE), "", "", null);

    private final int replica;
    private final StateMachine state;
    private final AuditLog log;
    private final IdentityHashMap<ClientCall, Followed> open = new IdentityHashMap<>();

    /** By the number in their request id. */
    private final Map<Long, Followed> sent = new HashMap<>();

    /** The oldest first. */
    private final Set<Followed> ended = new LinkedHashSet<>();

    private @Nullable CommandReview review;
    private @Nullable Followed applying;
    private long sweeps;

    /** {@code state} is that of the replica with the id {@code replica}. Closing this closes {@code log}. */
    public AuditTrail(int replica, StateMachine state, AuditLog log) {
        this.replica = replica;
        this.state = state;
        this.log = log;
    }

    private final class Followed implements Expected {
        final Author author;
        final boolean administers;
        final Set<String> released = new HashSet<>(0);

        /** Null once the call is over, because it may have a large content. */
        @Nullable
        ClientCall call;

        @Nullable
        RequestId requestId;

        /** What to record if this replica does not see the command. */
        List<AuditDescription> asked = List.of();

        String outcome = UNKNOWN;
        long endedAtSweep;

        Followed(Author author, ClientCall call) {
            this.author = author;
            this.call = call;
            this.administers = call.request() instanceof Request.Administer;
        }

        @Override
        public void ended(@Nullable Reply reply) {
            end(this, reply);
        }
    }

    @Override
    public void record(Identity who, String from, AuditDescription what, String outcome, @Nullable TraceId trace) {
        log.record(new Author(who, from, what.reason(), trace), List.of(what), outcome);
    }

    @Override
    public synchronized Expected expect(Author author, ClientCall call) {
        Followed followed = new Followed(author, call);
        open.put(call, followed);
        return followed;
    }

    @Override
    public synchronized void sent(RequestId requestId, ClientCall call) {
        Followed followed = open.get(call);
        if (followed != null) {
            // A call gets a new number only if it will never be executed under the old one.
            if (followed.requestId != null) {
                sent.remove(followed.requestId.callId());
            }
            followed.requestId = requestId;
            sent.put(requestId.callId(), followed);
        }
    }

    private @Nullable Followed find(long incarnation, long number) {
        Followed found = sent.isEmpty() ? null : sent.get(number);
        return found != null && found.requestId != null && found.requestId.incarnation() == incarnation ? found : null;
    }

    /** Changes of members and leaders are no commands, so the leader's answer is all that there is. */
    @Override
    public synchronized void answered(long incarnation, long number, Reply reply) {
        Followed followed = find(incarnation, number);
        if (followed != null && followed.administers && !(reply instanceof Reply.Failed)) {
            end(followed, reply);
            followed.outcome = DONE;
            recordAsked(followed);
        }
    }

    @Override
    public synchronized void applying(Command command) {
        if (command instanceof Command.Client client && client.requestId().replicaId() == replica) {
            RequestId requestId = client.requestId();
            Followed followed = find(requestId.incarnation(), requestId.callId());
            // The first copy of a call may be in a checkpoint that this replica has installed.
            boolean isChunk = state.pendingWork().isContinuedBy(client);
            if (followed != null && (isChunk || state.isNew(requestId))) {
                applying = followed;
                review = !isChunk && state.isRepeat(requestId, client.call())
                        ? null
                        : new CommandReview(followed.author.who(), client, state, followed.released);
            }
        }
    }

    @Override
    public synchronized void applied(Command command, Applied applied) {
        Reply reply = applied.reply();
        if (applying != null) {
            if (review != null && !(reply instanceof Reply.Failed)) {
                record(applying.author, review.actions(reply, applied), applied);
            }
            if (reply != null) {
                forget(applying);
            } else {
                // Its chunks can take longer than the trail waits for a command.
                applying.endedAtSweep = sweeps;
            }
        } else if (!(command instanceof Command.Client) && !applied.events().isEmpty()) {
            record(THE_CELL, aclFiles(applied), applied);
        }
        applying = null;
        review = null;
    }

    private static List<AuditDescription> aclFiles(Applied applied) {
        List<AuditDescription> actions = new ArrayList<>();
        for (Event each : applied.events()) {
            if (each.name() != null && CommandReview.changesAclFile(each)) {
                actions.add(new AuditDescription(AuditDescription.ACL_FILE, each.name()));
            }
        }
        return actions;
    }

    private void record(Author author, List<AuditDescription> actions, Applied applied) {
        long revision = applied.events().isEmpty()
                ? state.revision()
                : applied.events().getFirst().revision();
        log.record(
                author,
                actions.stream().map(each -> each.with("revision", revision)).toList(),
                DONE);
    }

    private synchronized void end(Followed followed, @Nullable Reply reply) {
        ClientCall call = followed.call;
        if (call == null) {
            return;
        }
        ProblemCode refusal =
                reply instanceof Reply.Failed failed ? failed.problem().code() : null;
        if (followed.requestId == null || (refusal != null && !refusal.isUnanswered())) {
            forget(followed);
            return;
        }
        open.remove(call);
        followed.call = null;
        followed.asked = AuditDescription.atMost(call.request(), reply, followed.author.who());
        followed.outcome = reply == null || refusal != null ? UNKNOWN : DONE;
        followed.endedAtSweep = sweeps;
        ended.add(followed);
        if (ended.size() > MAX_ENDED) {
            recordAsked(ended.iterator().next());
        }
    }

    private void recordAsked(Followed followed) {
        for (AuditDescription each : followed.asked) {
            log.record(followed.author, List.of(each), followed.outcome);
        }
        forget(followed);
    }

    private void forget(Followed followed) {
        open.remove(followed.call);
        followed.call = null;
        ended.remove(followed);
        if (followed.requestId != null) {
            sent.remove(followed.requestId.callId(), followed);
        }
    }

    /** Gives up on commands that do not arrive. Call this once a second while the replica follows a leader and has caught up. */
    public synchronized void sweep() {
        sweeps++;
        while (!ended.isEmpty() && sweeps - ended.iterator().next().endedAtSweep >= SWEEPS) {
            recordAsked(ended.iterator().next());
        }
    }

    /** Records the calls whose commands have not arrived, and closes the log. Blocks. */
    @Override
    public void close() {
        synchronized (this) {
            List.copyOf(open.values()).forEach(each -> end(each, null));
            List.copyOf(ended).forEach(this::recordAsked);
        }
        log.close();
    }
}
