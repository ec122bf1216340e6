package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While a write waits for a dead client, more other writes may be executed than the cell remembers. */
@Tag("long")
final class LongWaitTest {
    private static final long LINEARIZABLE = Input.Called.LINEARIZABLE;

    private final ScriptedCell cell = new ScriptedCell(3);

    @ParameterizedTest(name = "by the leader: {0}")
    @ValueSource(booleans = {true, false})
    void aWriteThatWaitedForACopyIsDoneInTheEnd(boolean byLeader) {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        leader.write("watched", "old");
        leader.call(new Request.OpenSession("reader", "", 12_000, Map.of(), true));
        Request.ReadFile read = new Request.ReadFile(Name.parse("/ls/local/watched", ScriptedCell.NAME));
        leader.call(ClientCall.of(new Request.Cached(read), "reader"), LINEARIZABLE);
        ScriptedReplica asked = byLeader ? leader : cell.replica(leader.id() % 3 + 1);
        byte[] content = "new".getBytes(StandardCharsets.UTF_8);
        long waiting = asked.ask(ClientCall.of(ScriptedReplica.writing("watched", content)), 60_000, LINEARIZABLE);
        for (int i = 0; i < RequestOutcomes.KEPT * 3 / 2; i++) {
            asked.ask(ClientCall.of(ScriptedReplica.writing("other", content)), 5_000, LINEARIZABLE);
            if (i % 50 == 0) {
                cell.run(1);
            }
        }
        assertNull(asked.answer(waiting), "it waits for the reader's lease");
        cell.runUntil(() -> asked.answer(waiting) != null);
        assertNotNull(asked.answer(waiting));
        assertInstanceOf(Reply.Written.class, asked.answer(waiting));
        assertEquals("new", asked.read("watched"));
    }
}
