package io.lockservice.leader.admission;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.RandomCommands;
import io.lockservice.cell.Seeds;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Usage;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.settings.Setting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** No write takes more of a quota than the leader has reserved for it. */
final class RandomQuotaDeltaTest {
    private static final int COMMANDS = 1_500;

    @Test
    void noWriteTakesMoreThanItsDelta() {
        assertTrue(Seeds.sum(RandomQuotaDeltaTest::compare) > 500);
    }

    /** Returns how often a write has taken exactly what was reserved, and more than nothing. */
    private static int compare(long seed) {
        StateMachine state = new StateMachine("test", 64);
        RandomCommands commands = RandomCommands.inChunks(seed, state);
        int exact = 0;
        for (int i = 0; i < COMMANDS; i++) {
            Command command = commands.next();
            // No quota refuses a rule.
            if (!(command instanceof Command.Client client) || client.call().request() instanceof Request.Govern) {
                state.apply(command);
                continue;
            }
            List<QuotaDelta> deltas =
                    QuotaDelta.of(new PendingCall(client.requestId(), MeasuredCall.of(client.call()), 0), state, i);
            Map<Setting, Long> before = used(state, client.call());
            state.apply(command);
            for (Map.Entry<Setting, Long> after : used(state, client.call()).entrySet()) {
                long taken = after.getValue() - before.getOrDefault(after.getKey(), 0L);
                long reserved = deltas.stream()
                        .mapToLong(delta -> reserved(delta, after.getKey()))
                        .max()
                        .orElseThrow();
                assertTrue(taken <= Math.max(0, reserved), () -> after.getKey() + " grew by " + taken + ": " + command);
                exact += taken > 0 && taken == reserved ? 1 : 0;
            }
        }
        return exact;
    }

    private static Map<Setting, Long> used(StateMachine state, ClientCall call) {
        Usage usage = state.usage();
        String session = call.session() == null ? "" : call.session();
        return Map.of(
                Setting.QUOTAS_NODES, (long) usage.nodes(),
                Setting.QUOTAS_CONTENT_BYTES, usage.totals().contentBytes(),
                Setting.QUOTAS_PRINCIPAL_SESSIONS, (long) state.sessionCount(),
                Setting.QUOTAS_SESSION_LOCKS, (long) usage.locksOf(session),
                Setting.QUOTAS_SESSION_HANDLES, (long) usage.handlesOf(session));
    }

    private static long reserved(QuotaDelta delta, Setting quota) {
        return delta.amounts().stream()
                .filter(each -> each.account().quota() == quota)
                .mapToLong(QuotaDelta.Amount::amount)
                .sum();
    }
}
