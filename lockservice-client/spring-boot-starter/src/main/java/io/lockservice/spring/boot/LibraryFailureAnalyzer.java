package io.lockservice.spring.boot;

import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.internal.libraries.LibraryException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a start that failed because of a library of the client. It comes before Spring Boot's analyzers, which know no versions. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class LibraryFailureAnalyzer extends AbstractFailureAnalyzer<Throwable> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, Throwable cause) {
        LibraryException found = findCause(rootFailure, LibraryException.class);
        if (found == null && Libraries.CLIENT.areDoubtful()) {
            // Spring has met the error before the client, for example in the application's own Vert.x.
            found = Libraries.explanationOf(rootFailure);
        }
        return found == null ? null : new FailureAnalysis(found.problem(), found.remedy(), found);
    }
}
