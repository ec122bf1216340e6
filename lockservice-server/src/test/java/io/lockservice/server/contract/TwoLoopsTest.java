package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What differs if clients have an event loop of their own. */
@ContractTest.TwoLoops
final class TwoLoopsTest extends ContractTest {
    private static final byte[] NO_BODY = {};

    @Test
    void aReplicaThatHangsServesPagesButPassesNoHealthCheck() {
        CompletableFuture<Boolean> hangs = new CompletableFuture<>();
        CompletableFuture<Boolean> continues = new CompletableFuture<>();
        cell.execute(1, () -> {
            hangs.complete(true);
            continues.join();
        });
        CompletableFuture<Answer> live;
        try {
            ContractCell.await(hangs);
            live = cell.begin(1, "GET", "/health/live", NO_BODY);
            for (int i = 0; i < 10; i++) {
                assertEquals(
                        200,
                        ContractCell.await(cell.begin(1, "GET", "/v1/whoami", NO_BODY))
                                .status());
            }
            assertFalse(live.isDone());
        } finally {
            continues.complete(true);
        }
        assertEquals(200, ContractCell.await(live).status());
    }
}
