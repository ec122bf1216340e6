package io.lockservice.benchmarks;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.checkpoint.RecoveredCheckpoints;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Replica;
import io.lockservice.replica.ReplicaSettings;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cell of one replica whose disk syncs at once. It needs no other thread, so a benchmark sees only the core's own work. */
final class LonelyCell {
    static final String NAME = "bench";

    private static final long TIMEOUT_MS = 5_000;
    private static final long STEP_NANOS = 1_000;
    private static final long MAX_STEPS = 10_000_000;

    private final Replica replica;
    private List<Input> inbox = new ArrayList<>();
    private @Nullable Reply reply;
    private long nanos;
    private long lastCall;

    LonelyCell() {
        var members = new Configuration(List.of(new Member(1, 1, true, "localhost", 1, 2)));
        var settings = new ReplicaSettings(NAME, 1, 1, 1, members, 1, Settings.DEFAULT);
        replica = new Replica(settings, RecoveredCheckpoints.NONE, _ -> {}, nanos);
        while (!replica.status().role().equals("leader")) {
            nanos = Math.max(nanos + STEP_NANOS, replica.dueNanos());
            step();
        }
    }

    /** Executes a call, from its arrival to its answer. */
    Reply call(ClientCall call) {
        reply = null;
        inbox.add(new Input.Called(++lastCall, call, TIMEOUT_MS, Input.Called.LINEARIZABLE));
        for (long steps = 0; steps < MAX_STEPS; steps++) {
            nanos += STEP_NANOS;
            step();
            if (reply != null) {
                return reply;
            }
        }
        throw new IllegalStateException("no answer to " + call);
    }

    private void step() {
        List<Input> inputs = inbox;
        inbox = new ArrayList<>();
        long durable = 0;
        for (Effect effect : replica.step(inputs, nanos)) {
            if (effect instanceof Effect.Persist persist) {
                durable = persist.sequence();
            } else if (effect instanceof Effect.Respond respond) {
                reply = respond.answer().reply();
            }
        }
        if (durable > 0) {
            inbox.add(new Input.Durable(durable));
        }
    }
}
