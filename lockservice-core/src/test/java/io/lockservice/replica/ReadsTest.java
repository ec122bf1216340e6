package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.EventPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One step builds only so many long lists. */
final class ReadsTest {
    private static final Reply LONG = new Reply.SessionPage(
            List.of(new Reply.SessionSummary("s", "", 1, 1, Map.of("k", "v".repeat(ReplySize.PAGE_BYTES)), null)),
            null);
    private static final ClientCall LIST = ClientCall.of(new Request.ListSessions(1, ""));

    private final Reads reads = new Reads(call -> LONG, () -> 0);

    @BeforeEach
    void twoListsFit() {
        reads.limit(2L * ReplySize.PAGE_BYTES);
    }

    @Test
    void theListsOfOneTenantDoNotDelayThoseOfAnother() {
        List<String> served = new ArrayList<>();
        for (String principal : List.of("a", "a", "a", "a", "a", "a", "b")) {
            ClientCall call = new ClientCall(LIST.request(), principal, null, null, null);
            reads.whenRoom(call, () -> {
                reads.now(call);
                served.add(principal);
            });
        }
        reads.startStep();
        assertEquals(List.of("a", "a", "a", "b"), served);
    }

    @Test
    void readsAreSpreadOverSteps() {
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            reads.whenRoom(LIST, () -> replies.add(reads.now(LIST)));
        }
        List<Integer> afterSteps = new ArrayList<>(List.of(replies.size()));
        while (reads.areWaiting()) {
            reads.startStep();
            afterSteps.add(replies.size());
        }

        assertEquals(List.of(2, 4, 5), afterSteps);
        replies.forEach(reply -> assertSame(LONG, reply));
    }

    @Test
    void streamsThatPassOverManyEventsAreSpreadOverStepsAlthoughTheyFindNone() {
        Reads empty = new Reads(call -> new Reply.EventPage(List.of(), EventPosition.after(5_000), false), () -> 0);
        ClientCall read = ClientCall.of(new Request.ReadEvents(Name.root("test"), false, EventPosition.after(0), 1));
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            empty.whenRoom(read, () -> replies.add(empty.now(read)));
        }

        assertEquals(16, replies.size());
    }
}
