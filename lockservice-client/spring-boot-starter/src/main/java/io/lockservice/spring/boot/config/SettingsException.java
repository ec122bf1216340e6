package io.lockservice.spring.boot.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The application cannot use the settings in the cell. The message says why, and what to do. */
public final class SettingsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final String advice;

    SettingsException(String problem, String advice) {
        this(problem, advice, null);
    }

    SettingsException(String problem, String advice, @Nullable Throwable cause) {
        super(problem + ". " + advice + ".", cause);
        this.problem = problem;
        this.advice = advice;
    }

    /** Explains a start that failed, without a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<SettingsException> {
        @Override
        protected FailureAnalysis analyze(Throwable rootFailure, SettingsException cause) {
            return new FailureAnalysis(
                    "The application cannot use its settings from lockservice: " + cause.problem + ".",
                    cause.advice + ".",
                    cause);
        }
    }
}
