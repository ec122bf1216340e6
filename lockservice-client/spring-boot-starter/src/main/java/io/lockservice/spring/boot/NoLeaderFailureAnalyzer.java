package io.lockservice.spring.boot;

import io.lockservice.client.NoLeaderException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains a start that failed because the cell did not answer. */
final class NoLeaderFailureAnalyzer extends AbstractFailureAnalyzer<NoLeaderException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, NoLeaderException cause) {
        return new FailureAnalysis(
                "The application needs the lockservice cell to start, but: " + cause.getMessage(),
                "Start the cell, or correct lockservice.urls or LOCKSERVICE_CELL. An application can start without its cell if"
                        + " lockservice.fail-fast is false, and no bean opens a session when it is created:"
                        + " let it inject RenewingSession.",
                cause);
    }
}
