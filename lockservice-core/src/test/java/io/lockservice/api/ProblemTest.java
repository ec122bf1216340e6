package io.lockservice.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Setting;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProblemTest {
    @ParameterizedTest
    @CsvSource({
        "QUOTAS_NODES, delete",
        "QUOTAS_PRINCIPAL_SESSIONS, close a session",
        "QUOTAS_SESSION_LOCKS, release a lock",
        "QUOTAS_SESSION_HANDLES, close a handle",
        "QUOTAS_LOCK_WAITERS, try again later",
        "QUOTAS_WATCHES, close a watch"
    })
    void aUsedUpQuotaSaysWhatFreesIt(Setting quota, String advice) {
        String detail = Problem.quotaExceeded(quota.key(), "too many").detail();
        assertTrue(detail.startsWith("too many; " + advice), detail);
    }
}
