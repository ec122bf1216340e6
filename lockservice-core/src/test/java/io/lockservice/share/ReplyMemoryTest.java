package io.lockservice.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replies that clients do not read take only so much memory. */
final class ReplyMemoryTest {
    private static final int MOST = 100_000;

    private final ReplyMemory room = new ReplyMemory(MOST);
    private final List<String> cutOff = new ArrayList<>();

    private ReplyMemory.Reader waiting(String name, int bytes) {
        ReplyMemory.Reader reader = room.reader(Tenant.UNKNOWN, () -> cutOff.add(name));
        reader.waits(bytes);
        return reader;
    }

    @Test
    void aFullRoomTakesOnlySmallRepliesUntilSomethingIsSent() {
        ReplyMemory.Reader reader = waiting("a", MOST);
        assertFalse(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES));
        assertTrue(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES - 1));

        reader.sent(MOST);
        assertTrue(room.hasRoomFor(Tenant.UNKNOWN, 10 * MOST), "any single reply fits");
    }

    @Test
    void aPrincipalThatDoesNotReadLeavesRoomForOthers() {
        Tenant slow = new Tenant(Tenant.Kind.PRINCIPAL, "slow");
        room.reader(slow, () -> {}).waits(MOST * 8 / 9);
        assertFalse(room.hasRoomFor(slow, ReplyMemory.SMALL_BYTES));
        assertTrue(room.hasRoomFor(new Tenant(Tenant.Kind.PRINCIPAL, "other"), ReplyMemory.SMALL_BYTES));
    }

    @Test
    void theClientThatHasBeenBehindForLongestIsCutOff() {
        ReplyMemory.Reader quick = waiting("quick", 1);
        ReplyMemory.Reader slow = waiting("slow", MOST);
        quick.sent(1);
        quick.waits(MOST);
        assertEquals(List.of(), cutOff);

        waiting("new", MOST).gone();
        slow.sent(MOST);

        assertEquals(List.of("slow"), cutOff);
        assertFalse(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES), "its bytes are given back once");
    }
}
