package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.LockMode;
import io.lockservice.api.SessionOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state keeps count of its heap use, so it need not visit all nodes. */
final class HeapBytesTest {
    private static long heapBytesWith(String content) {
        TestCell cell = new TestCell();
        cell.write("file", "x".repeat(TestCell.MAX_CONTENT_BYTES));
        cell.write("file", content);
        return cell.machine.heapBytes();
    }

    @Test
    void replacedContentDoesNotCount() {
        assertEquals(50, heapBytesWith("x".repeat(60)) - heapBytesWith("x".repeat(10)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRestoredStateHasTheSameSize(long seed) {
        StateMachine machine = new StateMachine(TestCell.CELL, TestCell.MAX_CONTENT_BYTES);
        RandomCommands commands = new RandomCommands(seed, machine);
        for (int i = 0; i < 1_000; i++) {
            machine.apply(commands.next());
        }
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        machine.snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
        StateMachine restored = StateMachine.restore(TestCell.CELL, 1, records.iterator());
        assertEquals(machine.heapBytes(), restored.heapBytes());
        for (String principal : List.of("alice", "bob", "carol")) {
            String owner = SessionOwner.endFor(principal);
            assertEquals(machine.usage().heapBytesOf(owner), restored.usage().heapBytesOf(owner), principal);
        }
    }

    @Test
    void nothingStaysChargedAfterACrowdedLockHasGone() {
        TestCell cell = new TestCell();
        List<String> sessions = IntStream.range(0, 60)
                .mapToObj(i -> SessionOwner.id("s" + i, "team" + i % 3))
                .toList();
        sessions.forEach(cell::open);
        sessions.subList(0, 30).forEach(session -> cell.shared(session, "lock"));
        sessions.subList(30, 60).forEach(session -> cell.wait(session, "lock", LockMode.EXCLUSIVE));
        sessions.forEach(cell::expire);
        assertEquals(0, cell.machine.usage().heapBytesOf(SessionOwner.endFor("team0")));
    }
}
