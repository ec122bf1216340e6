package io.lockservice.server.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.share.FairLimiter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileBudgetTest {
    @Test
    void allPartsFitWithTheirReserves() {
        for (long files = 1_024; files <= Integer.MAX_VALUE; files += files / 10) {
            FileBudget budget = new FileBudget((int) files);
            assertTrue(withReserve(budget.connections()) + budget.dnsConnections() + 32 <= budget.sockets());
            assertTrue(budget.sockets() + withReserve(budget.checkConnections()) + 256 <= files);
        }
    }

    @ParameterizedTest
    @CsvSource({"1024, 500, 40, 106", "4096, 2600, 208, 426", "65536, 50070, 1000, 2000"})
    void theFiguresOfTheManualHold(int files, int clients, int dns, int checks) {
        FileBudget budget = new FileBudget(files);
        assertEquals(
                List.of(clients, dns, checks),
                List.of(budget.connections(), budget.dnsConnections(), budget.checkConnections()));
    }

    private static long withReserve(long limit) {
        return limit + FairLimiter.reserveOf(limit);
    }
}
