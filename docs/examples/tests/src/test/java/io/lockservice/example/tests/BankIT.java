package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.RunningProgram;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BankIT extends ExampleFixture {
    @Test
    void everyReportHasTheSameTotalWhileTheLeaderDiesTwice() throws Exception {
        List<RunningProgram> tellers = List.of(example("bank"), example("bank"));
        for (int kills = 0; kills < 2; kills++) {
            awaitReports(tellers);
            cell.repair();
            cell.killLeader();
        }
        awaitReports(tellers);
        for (RunningProgram teller : tellers) {
            assertEquals(Set.of("500"), Set.copyOf(teller.all("total (\\S+)")));
            assertEquals(List.of(), teller.all("total .*(-\\d+)"), "overdrawn");
            assertTrue(Set.copyOf(teller.all("total .* in (.*)")).size() > 1, "no money has moved");
        }
    }

    private static void awaitReports(List<RunningProgram> tellers) throws InterruptedException {
        tellers.forEach(RunningProgram::fromNow);
        for (RunningProgram teller : tellers) {
            teller.await("total");
            teller.await("total");
        }
    }
}
