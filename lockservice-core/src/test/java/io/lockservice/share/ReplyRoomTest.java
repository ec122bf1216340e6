package io.lockservice.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replies that clients do not read take only so much memory. */
final class ReplyRoomTest {
    private static final int MOST = 100_000;

    private final ReplyRoom room = new ReplyRoom(MOST);
    private final List<String> cutOff = new ArrayList<>();

    private ReplyRoom.Reader waiting(String name, int bytes) {
        ReplyRoom.Reader reader = room.reader(Party.UNKNOWN, () -> cutOff.add(name));
        reader.waits(bytes);
        return reader;
    }

    @Test
    void aFullRoomTakesOnlySmallRepliesUntilSomethingIsSent() {
        ReplyRoom.Reader reader = waiting("a", MOST);
        assertFalse(room.hasRoomFor(Party.UNKNOWN, ReplyRoom.SMALL_BYTES));
        assertTrue(room.hasRoomFor(Party.UNKNOWN, ReplyRoom.SMALL_BYTES - 1));

        reader.sent(MOST);
        assertTrue(room.hasRoomFor(Party.UNKNOWN, 10 * MOST), "any single reply fits");
    }

    @Test
    void aPrincipalThatDoesNotReadLeavesRoomForOthers() {
        Party slow = new Party(Party.Kind.PRINCIPAL, "slow");
        room.reader(slow, () -> {}).waits(MOST * 8 / 9);
        assertFalse(room.hasRoomFor(slow, ReplyRoom.SMALL_BYTES));
        assertTrue(room.hasRoomFor(new Party(Party.Kind.PRINCIPAL, "other"), ReplyRoom.SMALL_BYTES));
    }

    @Test
    void theClientThatHasBeenBehindForLongestIsCutOff() {
        ReplyRoom.Reader quick = waiting("quick", 1);
        ReplyRoom.Reader slow = waiting("slow", MOST);
        quick.sent(1);
        quick.waits(MOST);
        assertEquals(List.of(), cutOff);

        waiting("new", MOST).gone();
        slow.sent(MOST);

        assertEquals(List.of("slow"), cutOff);
        assertFalse(room.hasRoomFor(Party.UNKNOWN, ReplyRoom.SMALL_BYTES), "its bytes are given back once");
    }
}
