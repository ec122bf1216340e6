package io.lockservice.leader.call;

import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.StepBudget;
import java.util.function.Consumer;

/** The calls that have arrived before this leader could serve, and those behind them. It drops what does not fit, and the replicas retry. */
public final class EarlyCalls implements Duty {
    private static final int MAX_CALLS = 20_000;

    /** Keep-alives have a separate limit, so that no session expires because of other calls. */
    private static final int MAX_KEEP_ALIVES = 200_000;

    private final PendingCalls.Stage<PendingCall> keepAlives;
    private final PendingCalls.Stage<PendingCall> others;
    private final StepBudget.Share share;
    private final Consumer<PendingCall> admit;

    public EarlyCalls(PendingCalls pending, StepBudget budget, Consumer<PendingCall> admit) {
        this.keepAlives = pending.stage(PendingCalls.Phase.EARLY);
        this.others = pending.stage(PendingCalls.Phase.EARLY);
        this.share = budget.share(StepBudget.Cost.CALL);
        this.admit = admit;
    }

    public void add(PendingCall call) {
        PendingCalls.Stage<PendingCall> lane = call.isKeepAlive() ? keepAlives : others;
        if (lane.size() < (call.isKeepAlive() ? MAX_KEEP_ALIVES : MAX_CALLS)) {
            lane.add(call, call);
        }
    }

    /** Whether a new call would overtake one of these. Keep-alives have no order. */
    public boolean areBefore(PendingCall call) {
        return !others.isEmpty() && !call.isKeepAlive();
    }

    /** Sessions come first (Burrows, section 2.9, step 4). */
    @Override
    public void continueWork(long nowNanos) {
        while (hasLeftWork() && share.take()) {
            admit.accept((keepAlives.isEmpty() ? others : keepAlives).removeFirst());
        }
    }

    @Override
    public boolean hasLeftWork() {
        return !keepAlives.isEmpty() || !others.isEmpty();
    }
}
