package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One principal cannot fill the heap, neither with files nor with the outcomes of its writes. */
final class HeapSharesTest {
    private static final Name ROOT = Name.root(LeadingAlone.CELL);

    private final LeadingAlone leader = new LeadingAlone();
    private int keys;

    @BeforeEach
    void theHeapIsSmall() {
        leader.heapLimit(1 << 20);
    }

    private static Request write(String leaf, int bytes) {
        return new Request.WriteFile(ROOT.child(leaf), new Content(new byte[bytes]), Condition.NONE, false, false);
    }

    private static Request delete(String leaf) {
        return new Request.DeleteNode(ROOT.child(leaf), false, Condition.NONE);
    }

    private boolean hasRoom(String principal, Request request) {
        leader.delivered();
        ClientCall call = new ClientCall(request, principal, null, new ClientCall.Idempotency("k" + keys++, 0), null);
        return !(leader.reply(leader.call(call)) instanceof Reply.Failed failed
                && failed.problem().code() == ProblemCode.STORAGE_FULL);
    }

    private void fill(IntFunction<Request> requests) {
        for (int i = 0; hasRoom("b", requests.apply(i)); i++) {
            assertTrue(i < 10_000, "the heap has a limit");
        }
    }

    @Test
    void filesLeaveRoomForOthers() {
        fill(i -> write("b" + i, 10_000));
        assertTrue(hasRoom("a", write("a", 10_000)));
        assertTrue(hasRoom("b", delete("b0")));
    }

    @Test
    void attributesLeaveRoomForOthers() {
        fill(i -> new Request.CreateFile(
                ROOT.child("b" + i),
                Content.EMPTY,
                Map.of("k", "v".repeat(8_000)),
                Request.CreateFile.Lifetime.PERMANENT,
                false));
        assertTrue(hasRoom("a", write("a", 10_000)));
    }

    @Test
    void aLargeWriteDoesNotJumpOverTheShare() {
        fill(i -> write("b" + i, 340_000));
        assertTrue(hasRoom("a", write("a", 10_000)));
    }

    @Test
    void writesInFlightDoNotJumpOverTheShareTogether() {
        assertTrue(hasRoom("b", write("first", 700_000)));
        leader.hold();
        for (int i = 0; i < 1_000; i++) {
            leader.call(new ClientCall(write("b" + "-".repeat(100) + i, 0), "b", null, null, null));
        }
        long free = (1 << 20) - leader.state().heapBytes();
        leader.choose(leader.log().size());
        long left = (1 << 20) - leader.state().heapBytes();
        assertTrue(left > 60_000 && left < free, left + " bytes are left");
    }

    @Test
    void theOutcomesOfAnAnonymousSessionLeaveRoomForOthers() {
        leader.open("s");
        for (int i = 0; ; i++) {
            assertTrue(i < 10_000, "the heap has a limit");
            leader.delivered();
            ClientCall call = new ClientCall(
                    delete("missing"), ClientCall.ANONYMOUS, "s", new ClientCall.Idempotency("k" + i, 0), null);
            if (((Reply.Failed) leader.reply(leader.call(call))).problem().code() == ProblemCode.STORAGE_FULL) {
                break;
            }
        }
        assertTrue(hasRoom(ClientCall.ANONYMOUS, write("a", 10_000)));
    }

    @Test
    void aRetryGetsItsOutcomeAlthoughTheShareIsUsedAndOthersWrite() {
        ClientCall large =
                new ClientCall(write("large", 40_000), "b", null, new ClientCall.Idempotency("key", 0), null);
        Reply first = leader.reply(leader.call(large));
        fill(i -> write("b" + i, 10_000));
        leader.hold();
        leader.call(new ClientCall(write("other", 0), "a", null, null, null));
        long retry = leader.call(large);
        leader.choose(leader.log().size());
        assertEquals(first, leader.reply(retry));
    }

    @Test
    void theUsersOfALockPayForThemselves() {
        assertTrue(hasRoom("a", write("lock", 0)));
        long ofNode = heapOf("a");
        for (int i = 0; i < 40; i++) {
            String session = SessionOwner.id("s" + i, "b");
            assertTrue(hasRoom("b", new Request.OpenSession(session, "", 60_000, Map.of())));
            long before = heapOf("b");
            Request acquire = new Request.Acquire(
                    ROOT.child("lock"), LockMode.EXCLUSIVE, 0, true, LockCreation.NEVER, "n".repeat(200));
            leader.call(new ClientCall(acquire, "b", session, null, null));
            assertTrue(heapOf("b") > before + 500);
        }
        assertTrue(heapOf("a") < ofNode + 200);
    }

    private long heapOf(String principal) {
        return leader.state().usage().heapBytesOf(SessionOwner.endFor(principal));
    }

    @Test
    void outcomesLeaveRoomForOthers() {
        assertTrue(hasRoom("b", write("b", 0)));
        fill(i -> delete("missing"));
        assertFalse(hasRoom("b", write("more", 0)));
        assertTrue(hasRoom("a", write("a", 10_000)));
        assertTrue(hasRoom("b", delete("b")));
    }

    @Test
    void largeOutcomesLeaveRoomForThoseOfOthers() {
        assertTrue(hasRoom("a", write("large", 10_000)));
        Request reading = new Request.Transaction(
                List.of(), List.of(write("mark", 0), new Request.GetStat(ROOT.child("large"), true)), List.of());
        fill(i -> reading);
        assertTrue(hasRoom("a", reading));
    }

    @Test
    void forgottenOutcomesNoLongerCount() {
        assertTrue(hasRoom("b", write("b", 0)));
        assertTrue(leader.state().usage().outcomeBytesOf(SessionOwner.endFor("b")) > 0);
        leader.passMs(12 * 60_000);
        assertEquals(0, leader.state().usage().outcomeBytesOf(SessionOwner.endFor("b")));
    }
}
