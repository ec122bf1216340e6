package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BankIT extends ExampleFixture {
    @Test
    void everyReportHasTheSameTotalWhileTheLeaderDiesTwice() throws Exception {
        List<Program> tellers = List.of(example("bank"), example("bank"));
        for (int kills = 0; kills < 2; kills++) {
            awaitReports(tellers);
            cell.repair();
            cell.killLeader();
        }
        awaitReports(tellers);
        for (Program teller : tellers) {
            assertEquals(Set.of("500"), Set.copyOf(teller.all("total (\\S+)")));
            assertEquals(List.of(), teller.all("total .*(-\\d+)"), "overdrawn");
            assertTrue(Set.copyOf(teller.all("total .* in (.*)")).size() > 1, "no money has moved");
        }
    }

    private static void awaitReports(List<Program> tellers) throws InterruptedException {
        tellers.forEach(Program::fromNow);
        for (Program teller : tellers) {
            teller.await("total");
            teller.await("total");
        }
    }
}
