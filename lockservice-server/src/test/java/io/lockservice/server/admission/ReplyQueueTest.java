package io.lockservice.server.admission;

import static io.lockservice.server.admission.ReplyQueue.CONNECTION_BYTES;
import static io.lockservice.server.admission.ReplyQueue.SMALL_BYTES;
import static io.lockservice.server.admission.ReplyQueue.STALL_TICKS;
import static io.lockservice.server.admission.ReplyQueue.TURN_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplyQueueTest {
    private static final int MAX = 4 << 20;

    private final List<Tenant> reported = new ArrayList<>();
    private final FairLimiter room = new FairLimiter(MAX);
    private final ReplyQueue queue = new ReplyQueue(room, reported::add);
    private final List<String> cutOff = new ArrayList<>();
    private final List<String> served = new ArrayList<>();
    private final Deque<Runnable> turns = new ArrayDeque<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();

    private ReplyQueue.Reader reader(String name) {
        ReplyQueue.Reader reader = queue.reader(new Tenant(Tenant.Kind.PRINCIPAL, name));
        reader.onCutOff(() -> cutOff.add(name));
        return reader;
    }

    private ReplyQueue.Reader behind(String name, int bytes) {
        ReplyQueue.Reader reader = reader(name);
        reader.waits(bytes);
        return reader;
    }

    private ReplyQueue.Claim claim(ReplyQueue.Reader reader, String name) {
        return reader.claim((ms, task) -> (ms == 0 ? turns : timers).add(task), () -> served.add(name));
    }

    private ReplyQueue.Claim ask(String name, int bytes) {
        ReplyQueue.Claim claim = claim(reader(name), name);
        claim.take(bytes);
        return claim;
    }

    private boolean hasRoom(String name, int bytes) {
        ReplyQueue.Claim claim = ask(name, bytes);
        runTurns();
        boolean fits = !claim.isWaiting();
        claim.release();
        return fits;
    }

    private void runTurns() {
        while (!turns.isEmpty()) {
            turns.remove().run();
        }
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            timers.remove().run();
            runTurns();
        }
    }

    @Test
    void aFullRoomTakesOnlySmallRepliesUntilSomethingIsSent() {
        ReplyQueue.Reader reader = behind("a", MAX / 2);
        behind("b", MAX / 2);
        ask("gone", SMALL_BYTES).release();
        ask("large", SMALL_BYTES);
        assertFalse(ask("small", SMALL_BYTES - 1).isWaiting());
        runTurns();
        assertEquals(List.of(), served);

        reader.sent(MAX / 2);
        runTurns();
        assertEquals(List.of("large"), served);
    }

    @Test
    void aPrincipalThatDoesNotReadLeavesRoomForOthers() {
        behind("slow", MAX * 8 / 9);
        ReplyQueue.Claim more = ask("slow", SMALL_BYTES);
        assertTrue(hasRoom("other", SMALL_BYTES));
        assertTrue(more.isWaiting());
    }

    @Test
    void oneReplyOfAnySizeFitsAndLeavesRoomForOtherTenants() {
        assertTrue(hasRoom("large", 10 * MAX));
        ReplyQueue.Reader reader = behind("large", 10 * MAX);

        assertFalse(hasRoom("large", SMALL_BYTES));
        assertFalse(hasRoom("other", 10 * MAX));
        assertTrue(hasRoom("other", MAX / 3));
        behind("other", MAX / 3).gone();
        assertEquals(List.of(), cutOff);

        reader.sent(10 * MAX);
        assertTrue(hasRoom("other", 10 * MAX));
    }

    @Test
    void aTenantAndSmallRepliesPassACrowd() {
        for (int i = 0; i < 4; i++) {
            ask("crowd", TURN_BYTES);
        }
        ask("other", TURN_BYTES);
        assertFalse(claim(reader("crowd"), "event").take(100));

        turns.remove().run();
        assertEquals(List.of("event", "crowd"), served);
        turns.remove().run();
        assertEquals(List.of("event", "crowd", "other"), served);
    }

    @Test
    void aClientThatHoldsUpOnlyItselfStays() {
        assertFalse(claim(behind("deaf", CONNECTION_BYTES), "deaf").take(SMALL_BYTES));
        tick(10 * STALL_TICKS);
        assertEquals(List.of(), served);
        assertEquals(List.of(), cutOff);
    }

    @Test
    void onlyAStalledClientIsCutOffAndTheNewestGetsItsRoom() {
        ReplyQueue.Reader slow = behind("slow", MAX / 2);
        behind("deaf", MAX / 2);
        ReplyQueue.Claim early = ask("early", MAX / 2);
        ask("newest", MAX / 2);
        tick(STALL_TICKS);
        assertEquals(List.of(), cutOff);

        early.release();
        assertFalse(early.take(MAX / 2));
        slow.sent(0);
        tick(1);
        assertEquals(List.of("deaf"), cutOff);
        assertEquals(List.of("newest"), served);
    }

    @Test
    void aPrincipalThatHasFilledItsShareDisconnectsNoModestOne() {
        behind("modest", MAX / 16);
        behind("greedy", MAX / 2);
        ask("greedy", MAX / 2);
        tick(STALL_TICKS + 1);
        assertEquals(List.of("greedy"), cutOff);
    }

    @Test
    void roomThatIsNotUsedGoesToOthers() {
        ReplyQueue.Claim late = ask("late", MAX);
        ask("next", MAX);
        tick(STALL_TICKS + 1);
        assertEquals(List.of("next"), served);
        assertEquals(List.of(), cutOff);
        assertFalse(late.take(MAX));
    }

    @Test
    void aReplyThatIsFarLongerThanItsEstimateWaitsAgain() {
        behind("a", MAX);
        ReplyQueue.Claim claim = ask("b", MAX / 6);
        assertTrue(claim.take(MAX / 6 + 1));
        assertFalse(claim.take(MAX));
        assertEquals(MAX / 2, room.used());
    }

    @Test
    void repliesThatCannotWaitCutOffTheClientThatHasBeenBehindForLongest() {
        ReplyQueue.Reader quick = behind("quick", 1);
        ReplyQueue.Reader slow = behind("slow", MAX);
        quick.sent(1);
        quick.waits(MAX);
        assertEquals(List.of(), cutOff);

        behind("new", MAX).gone();
        slow.sent(MAX);

        assertEquals(List.of("slow"), cutOff);
        assertEquals(List.of(new Tenant(Tenant.Kind.PRINCIPAL, "slow")), reported);
        assertEquals(MAX, room.used(), "its bytes are given back once");
    }
}
