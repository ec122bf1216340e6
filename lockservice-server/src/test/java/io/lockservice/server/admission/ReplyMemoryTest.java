package io.lockservice.server.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replies that clients do not read take only so much memory. */
final class ReplyMemoryTest {
    private static final int MOST = 100_000;

    private final List<Tenant> reported = new ArrayList<>();
    private final ReplyMemory room = new ReplyMemory(new FairLimiter(MOST), reported::add);
    private final List<String> cutOff = new ArrayList<>();

    private ReplyMemory.Reader waiting(String name, int bytes) {
        ReplyMemory.Reader reader = room.reader(Tenant.UNKNOWN, () -> cutOff.add(name));
        reader.waits(bytes);
        return reader;
    }

    @Test
    void aFullRoomTakesOnlySmallRepliesUntilSomethingIsSent() {
        ReplyMemory.Reader reader = waiting("a", MOST / 2);
        waiting("b", MOST / 2);
        assertFalse(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES));
        assertTrue(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES - 1));

        reader.sent(MOST / 2);
        assertTrue(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES));
    }

    @Test
    void aPrincipalThatDoesNotReadLeavesRoomForOthers() {
        Tenant slow = new Tenant(Tenant.Kind.PRINCIPAL, "slow");
        room.reader(slow, () -> {}).waits(MOST * 8 / 9);
        assertFalse(room.hasRoomFor(slow, ReplyMemory.SMALL_BYTES));
        assertTrue(room.hasRoomFor(new Tenant(Tenant.Kind.PRINCIPAL, "other"), ReplyMemory.SMALL_BYTES));
    }

    @Test
    void oneReplyOfAnySizeFitsAndLeavesRoomForOtherTenants() {
        Tenant large = new Tenant(Tenant.Kind.PRINCIPAL, "large");
        Tenant other = new Tenant(Tenant.Kind.PRINCIPAL, "other");
        assertTrue(room.hasRoomFor(large, 10 * MOST));
        ReplyMemory.Reader reader = room.reader(large, () -> cutOff.add("large"));
        reader.waits(10 * MOST);

        assertFalse(room.hasRoomFor(large, ReplyMemory.SMALL_BYTES));
        assertFalse(room.hasRoomFor(other, 10 * MOST));
        assertTrue(room.hasRoomFor(other, MOST / 3));
        waiting("other", MOST / 3).gone();
        assertEquals(List.of(), cutOff);

        reader.sent(10 * MOST);
        assertTrue(room.hasRoomFor(other, 10 * MOST));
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
        assertEquals(List.of(Tenant.UNKNOWN), reported);
        assertFalse(room.hasRoomFor(Tenant.UNKNOWN, ReplyMemory.SMALL_BYTES), "its bytes are given back once");
    }
}
