package io.lockservice.server.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PortLogTest {
    private final Disconnect malformed = new Disconnect(Reason.MALFORMED, "wrong");
    private final ServerStats stats = new ServerStats();
    private final List<String> lines = new ArrayList<>();
    private long nanos;
    private final PortLog log = new PortLog(stats, () -> nanos, (level, line) -> lines.add(level + " " + line));

    private PortLog.Client client(String address) {
        return log.about(PortFixture.caller(new ScriptedReplica(), address));
    }

    @Test
    void aLineSaysWhoAndWhyAndWhichSetting() {
        PortLog.Client client = client("10.0.0.7:4000");
        client.ended(new Disconnect(Reason.SILENT, "quiet"));
        client.session(0xab);
        client.refused(ErrorReply.of(Problem.quotaExceeded("quotas.principalNodes", "too many")));
        assertEquals(
                "INFO closing the connection of the ZooKeeper client 10.0.0.7:4000 (principal anonymous, no session): silent: quiet",
                lines.get(0));
        assertTrue(
                lines.get(1)
                        .matches("WARNING rejecting a request .*, session 0xab\\): quota: .*quotas.principalNodes.*"),
                lines.get(1));
    }

    @Test
    void ordinaryErrorsAndClientsThatLeaveHaveNoLine() {
        client("10.0.0.7:4000").refused(ErrorReply.of(Problem.noSuchNode(Name.root("paris"))));
        client("10.0.0.7:4000").ended(Disconnect.byClient());
        assertEquals(List.of(), lines);
        assertEquals(0, stats.cutOff());
    }

    @Test
    void aNoisyClientHidesNoOtherClientAndNoOtherReason() {
        for (int port = 1; port <= 50; port++) {
            client("10.0.0.7:" + port).ended(malformed);
        }
        assertEquals(PortLog.LINES_OF_ONE, lines.size());
        client("10.0.0.8:1").ended(malformed);
        client("10.0.0.7:1").ended(new Disconnect(Reason.TLS, "plain"));
        assertEquals(PortLog.LINES_OF_ONE + 2, lines.size());
        assertEquals(52, stats.cutOff());
    }

    @Test
    void theEndOfAPeriodSaysHowManyLinesAreLeftOut() {
        for (int host = 0; host < PortLog.LINES + 7; host++) {
            client("10.0.0." + host + ":1").ended(malformed);
        }
        nanos = PortLog.PERIOD_MS * 1_000_000 - 1;
        log.endPeriods(false);
        assertEquals(PortLog.LINES, lines.size());

        lines.clear();
        nanos++;
        log.endPeriods(false);
        assertEquals(List.of("WARNING left out 7 more lines about ZooKeeper clients: malformed"), lines);
        client("10.0.0.1:1").ended(malformed);
        assertEquals(2, lines.size());
    }

    @Test
    void theTextOfAClientCanNeitherForgeALineNorFillTheLog() {
        client("10.0.0.7:1").ended(new Disconnect(Reason.PATH, "{0}\nINFO " + "x".repeat(100_000) + "; do this"));
        String line = lines.get(0);
        assertFalse(line.contains("\n"), line);
        assertTrue(line.length() < 1_000 && line.contains("{0}") && line.endsWith("; do this"), line);
    }
}
