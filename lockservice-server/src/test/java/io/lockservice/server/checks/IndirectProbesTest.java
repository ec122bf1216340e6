package io.lockservice.server.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.replica.Message.Finding;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IndirectProbesTest {
    @ParameterizedTest
    @CsvSource({
        "UNREACHED FAILED PASSED, true, PASSED",
        "NOT_ALLOWED FAILED LATE, true, FAILED",
        "UNREACHED UNREACHED LATE, true, FAILED",
        "UNREACHED, true, FAILED",
        "UNREACHED NOT_ALLOWED OUTSIDE, true, FAILED",
        "UNREACHED UNREACHED UNABLE, true, FAILED",
        "UNREACHED NOT_ALLOWED UNABLE, true, UNABLE",
        "UNREACHED UNABLE UNABLE, true, UNABLE",
        "UNABLE UNREACHED UNABLE, true, UNABLE",
        "NOT_ALLOWED UNREACHED, false, FAILED",
        "OUTSIDE NOT_ALLOWED OUTSIDE, true, FAILED",
        "OUTSIDE OUTSIDE, false, UNABLE",
        "OUTSIDE UNABLE, true, UNABLE",
        "UNREACHED LATE NOT_ALLOWED, true, UNABLE",
        "UNABLE UNABLE UNABLE, true, UNABLE",
        "NOT_ALLOWED NOT_ALLOWED NOT_ALLOWED, true, UNABLE"
    })
    void onlyWhatAnInstanceDidIsAFailure(String findings, boolean isFromAll, Finding decided) {
        List<ProbeResult> found = Stream.of(findings.split(" "))
                .map(each -> new ProbeResult(Finding.valueOf(each), each))
                .toList();
        assertEquals(decided, IndirectProbes.decide(found, isFromAll).finding());
    }
}
