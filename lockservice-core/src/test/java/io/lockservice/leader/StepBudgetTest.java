package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.leader.step.StepBudget;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StepBudgetTest {
    private final StepBudget budget = new StepBudget();

    private static int exhaust(StepBudget.Share share) {
        int items = 0;
        while (share.take()) {
            items++;
        }
        return items;
    }

    @Test
    void allDutiesTogetherDoAboutTwiceAsMuchAsOneAndEachDoesSomething() {
        List<Integer> done = Stream.generate(() -> exhaust(budget.share(StepBudget.Cost.CALL)))
                .limit(20)
                .toList();

        assertEquals(List.of(1_000, 500, 250), done.subList(0, 3));
        assertTrue(done.stream().allMatch(items -> items > 0));
        assertTrue(done.stream().mapToInt(items -> items).sum() <= 2_000 + done.size());
    }

    @Test
    void theNextStepHasAWholeBudget() {
        StepBudget.Share share = budget.share(StepBudget.Cost.COMMAND);
        int first = exhaust(share);
        budget.nextStep();

        assertEquals(first, share.available());
    }

    @Test
    void aTermThatHasEndedDoesNoMore() {
        StepBudget.Share share = budget.share(StepBudget.Cost.ENTRY);
        budget.close();
        budget.nextStep();

        assertFalse(share.take());
    }
}
