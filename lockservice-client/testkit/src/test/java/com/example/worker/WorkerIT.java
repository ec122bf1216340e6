package com.example.worker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.testkit.TestCell;
import io.lockservice.testkit.WithTestCell;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@WithTestCell
class WorkerIT {
    @Test
    void aWorkerThatIsCutOffLosesItsLock(TestCell cell) throws Exception {
        Hold first = cell.client("a", Duration.ofSeconds(2)).lock("/ls/local/app/job");
        cell.partition("a");
        try (Hold second = cell.client("b").lock("/ls/local/app/job")) {
            assertFalse(first.isHeld());
            assertTrue(second.token() > first.token());
        }
        assertThrows(LockLostException.class, first::close);
    }
}
