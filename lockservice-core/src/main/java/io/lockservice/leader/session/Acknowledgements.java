package io.lockservice.leader.session;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.Proposals;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The last session event that each session has acknowledged to this leader (Burrows, section 2.8). The cell deletes
 * acknowledged events a little later, for many sessions in one command. Until then a new leader may send them again,
 * with the same numbers.
 */
public final class Acknowledgements implements Duty {
    private static final long EVERY_NANOS = 500_000_000;

    /** Maximum number of sessions per command. */
    private static final int MAX_IN_A_COMMAND = 1_000;

    private final Proposals proposals;
    private final StateMachine state;
    private final Map<String, Long> acknowledged = new HashMap<>();
    private final Map<String, Long> sent = new HashMap<>();

    /**
     * The last event per session that an earlier leader may have sent: the one before the event that announces this
     * leader.
     */
    private final Map<String, Long> found = new HashMap<>();

    private final LinkedHashMap<String, Long> news = new LinkedHashMap<>();
    private long proposedNanos = Long.MIN_VALUE;
    private Consumer<String> listener = _ -> {};

    public Acknowledgements(Proposals proposals, StateMachine state) {
        this.proposals = proposals;
        this.state = state;
    }

    /** Sets the callback that is run with each session that acknowledges further events. */
    public void tell(Consumer<String> told) {
        listener = told;
    }

    /** Called when a session was told about this leader. Earlier leaders may have sent the events before that one. */
    public void takeOver(String session) {
        long last = state.lastSessionEvent(session);
        if (last > 1) {
            found.put(session, last - 1);
        }
    }

    /** The last event that the session has acknowledged, or 0 if there is none. */
    public long acknowledged(String session) {
        return acknowledged.getOrDefault(session, 0L);
    }

    /** The last event that this leader has sent to the session, or 0 if there is none. */
    long sent(String session) {
        return sent.getOrDefault(session, 0L);
    }

    /** The last event that any leader may have sent to the session, or 0 if there is none. */
    long possiblySent(String session) {
        return Math.max(sent(session), found.getOrDefault(session, 0L));
    }

    /** Records that the session was sent its events up to {@code seq}. */
    void sent(String session, long seq) {
        sent.merge(session, seq, Math::max);
    }

    /**
     * Records that the session has acknowledged its events up to {@code seq}. The caller checks that they were sent.
     */
    void heard(String session, long seq) {
        if (seq > acknowledged(session)) {
            acknowledged.put(session, seq);
            news.put(session, seq);
            listener.accept(session);
        }
    }

    public void ended(String session) {
        acknowledged.remove(session);
        sent.remove(session);
        found.remove(session);
        news.remove(session);
    }

    @Override
    public void tick(long nowNanos) {
        if (news.isEmpty() || nowNanos - EVERY_NANOS < proposedNanos) {
            return;
        }
        proposedNanos = nowNanos;
        Map<String, Long> batch = new LinkedHashMap<>();
        news.entrySet().stream().limit(MAX_IN_A_COMMAND).forEach(each -> batch.put(each.getKey(), each.getValue()));
        if (proposals.propose(new Command.AcknowledgeEvents(batch))) {
            batch.forEach(news::remove);
        }
    }
}
