package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.leader.step.ReadIndex;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadIndexTest {
    private final Host host = new Host();
    private final ReadIndex confirmation = new ReadIndex(host, new StepBudget());
    private final List<String> answered = new ArrayList<>();

    @Test
    void withALeaseReadsAreAnsweredAtOnce() {
        host.lease = true;
        ask(10, "a");
        assertEquals(List.of("a"), answered);
        assertEquals(0, host.confirmations);
    }

    @Test
    void withoutALeaseAReadWaitsForARoundThatWasSentAfterIt() {
        ask(10, "a");
        host.ledAt = 9;
        confirmation.settle();
        assertEquals(List.of(), answered);
        host.ledAt = 10;
        confirmation.settle();
        assertEquals(List.of("a"), answered);
    }

    @Test
    void afterALeaseIsRegainedAnswersKeepTheirOrder() {
        ask(10, "a");
        host.lease = true;
        ask(11, "b");
        assertEquals(List.of(), answered);
        host.ledAt = 11;
        confirmation.settle();
        assertEquals(List.of("a", "b"), answered);
    }

    @Test
    void readsThatArriveTogetherShareARound() {
        ask(10, "a");
        ask(10, "b");
        ask(11, "c");
        assertEquals(2, host.confirmations);
        host.ledAt = 10;
        confirmation.settle();
        assertEquals(List.of("a", "b"), answered);
    }

    private void ask(long nowNanos, String name) {
        confirmation.whenCurrent(nowNanos, () -> answered.add(name));
    }

    private static final class Host extends SureLeader {
        private boolean lease;
        private long ledAt;
        private int confirmations;

        @Override
        public boolean hasLease() {
            return lease;
        }

        @Override
        public boolean ledAt(long sinceNanos) {
            return ledAt - sinceNanos >= 0;
        }

        @Override
        public void confirm() {
            confirmations++;
        }
    }
}
