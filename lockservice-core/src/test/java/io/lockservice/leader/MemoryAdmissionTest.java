package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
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
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.leader.cache.CacheEntries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whatever clients write, the state stays near the limit for the heap, and they can always make it smaller. */
final class MemoryAdmissionTest {
    private static final int LIMIT = 4 << 20;
    private static final int QUARTER = ReplySize.PAGE_BYTES / 4;
    private static final Name FILE = name("file");

    private final LeadingAlone leader = new LeadingAlone();

    @BeforeEach
    void theHeapIsSmall() {
        leader.heapLimit(LIMIT);
    }

    private static Name name(String leaf) {
        return Name.root(LeadingAlone.CELL).child(leaf);
    }

    private static Request write(Name name, int bytes) {
        return new Request.WriteFile(name, new Content(new byte[bytes]), Condition.NONE, true, false);
    }

    private static Request delete(Name name) {
        return new Request.DeleteNode(name, false, Condition.NONE);
    }

    private static Request reading(int times, Request... writes) {
        List<Request> operations = new ArrayList<>(List.of(writes));
        operations.addAll(Collections.nCopies(times, new Request.GetStat(FILE, true)));
        return new Request.Transaction(List.of(), operations, List.of());
    }

    private static ClientCall keyed(Request request, Object key) {
        return new ClientCall(request, ClientCall.ANONYMOUS, null, new ClientCall.Idempotency("key-" + key, 1), null);
    }

    private Reply told(Request request) {
        return told(ClientCall.of(request));
    }

    private Reply told(ClientCall call) {
        leader.delivered();
        return leader.reply(leader.call(call));
    }

    private static @Nullable ProblemCode codeOf(@Nullable Reply reply) {
        return reply instanceof Reply.Failed failed ? failed.problem().code() : null;
    }

    /** Sends calls until one gets 507, and returns how many did not. */
    private int untilFull(IntFunction<ClientCall> call) {
        int sent = 0;
        while (codeOf(told(call.apply(sent))) != ProblemCode.STORAGE_FULL) {
            sent++;
            assertTrue(
                    leader.state().heapBytes() < LIMIT * 1.2,
                    "the state has " + leader.state().heapBytes() + " bytes");
        }
        return sent;
    }

    @Test
    void aTransactionThatOnlyReadsLeavesNothingAndWorksAtTheLimit() {
        told(write(FILE, QUARTER));
        untilFull(n -> ClientCall.of(write(name("f" + n), QUARTER)));
        long digest = leader.state().digest();

        Reply.Transacted read = assertInstanceOf(Reply.Transacted.class, told(keyed(reading(4), 1)));

        assertEquals(4, read.results().size());
        assertEquals(digest, leader.state().digest());
        told(delete(FILE));
        assertEquals(ProblemCode.NO_SUCH_NODE, codeOf(told(keyed(reading(4), 1))), "it reads again");
    }

    @Test
    void aTransactionThatCouldWriteRunsOnceEvenIfItsBranchOnlyReads() {
        told(write(FILE, 1));
        Request either = new Request.Transaction(
                List.of(new Request.Guard.Exists(FILE, true)),
                List.of(new Request.GetStat(FILE, true)),
                List.of(write(FILE, 2)));
        Reply first = told(keyed(either, 1));
        told(delete(FILE));

        assertEquals(first, told(keyed(either, 1)));
        assertNull(leader.state().stat(FILE));
    }

    @Test
    void aTransactionThatReadsTooMuchDoesNothing() {
        told(write(FILE, QUARTER));
        long digest = leader.state().digest();

        assertEquals(ProblemCode.CONTENT_TOO_LARGE, codeOf(told(reading(5))));
        assertEquals(ProblemCode.CONTENT_TOO_LARGE, codeOf(told(reading(5, write(name("other"), 1)))));
        assertEquals(ProblemCode.CONTENT_TOO_LARGE, codeOf(told(reading(4, write(FILE, QUARTER + 1)))));
        assertEquals(digest, leader.state().digest());
    }

    @Test
    void aFileCountsWithTheContentThatIsOnItsWay() {
        told(write(FILE, 1));
        leader.hold();
        leader.call(ClientCall.of(write(FILE, QUARTER)));

        assertEquals(
                ProblemCode.CONTENT_TOO_LARGE,
                codeOf(leader.reply(leader.call(ClientCall.of(reading(5, write(name("other"), 1)))))));
    }

    @Test
    void aFileCountsWithTheContentOfEachSequentialFileThatCanGetItsName() {
        told(new Request.MakeDirectory(name("q"), false, false));
        told(write(numbered(0), QUARTER));
        assertTooLarge(transaction(next(QUARTER), 5, new Request.GetStat(numbered(1), true)));
        assertTooLarge(transaction(next(0), 5, new Request.GetStat(numbered(0), true)));

        leader.hold();
        leader.call(ClientCall.of(next(QUARTER)));
        assertTooLarge(transaction(write(FILE, 1), 5, new Request.GetStat(numbered(1), true)));
    }

    @Test
    void eachResultCountsWithTheAttributesOfItsNode() {
        Request large = new Request.UpdateFile(FILE, null, Map.of("a", "\u20ac".repeat(8_000)));
        Request small = new Request.UpdateFile(FILE, null, Map.of("b", "b"));
        told(write(FILE, 1));
        assertInstanceOf(Reply.Transacted.class, told(transaction(small, 100, small)));
        assertTooLarge(transaction(large, 100, small));

        leader.hold();
        leader.call(ClientCall.of(large));
        assertTooLarge(transaction(small, 100, write(FILE, 1)));
        leader.choose(1);
        assertTooLarge(transaction(small, 100, new Request.GetStat(FILE, false)));
    }

    private static Name numbered(int digit) {
        return name("q").child("n000000000" + digit);
    }

    private static Request next(int bytes) {
        return new CreateFile(numbered(0), new Content(new byte[bytes]), Map.of(), Lifetime.PERMANENT, true);
    }

    private static Request transaction(Request first, int times, Request other) {
        List<Request> operations = new ArrayList<>(List.of(first));
        operations.addAll(Collections.nCopies(times, other));
        return new Request.Transaction(List.of(), operations, List.of());
    }

    private void assertTooLarge(Request request) {
        assertEquals(ProblemCode.CONTENT_TOO_LARGE, codeOf(leader.answers().get(leader.call(ClientCall.of(request)))));
    }

    @Test
    void theLimitDoesNotTellTheLengthOfAFileThatTheCallerMayNotRead() {
        told(write(FILE, QUARTER));
        told(new Request.SetAcl(FILE, "nobody", null, null, null));

        assertEquals(ProblemCode.PERMISSION_DENIED, codeOf(told(reading(5))));
    }

    @Test
    void largeOutcomesLeaveRoomForOtherWrites() {
        told(write(FILE, QUARTER));
        untilFull(n -> keyed(reading(1, write(name("other"), 1)), n));

        assertInstanceOf(Reply.Written.class, told(keyed(write(name("more"), QUARTER), "more")));
    }

    @Test
    void writesThatRemoveNothingStopAtTheReserveAndAllOthersWork() {
        leader.open("holder");
        told(write(FILE, 1));
        told(write(name("second"), 1));
        told(ClientCall.of(new Request.Acquire(FILE, LockMode.EXCLUSIVE, 0, false, LockCreation.NEVER, ""), "holder"));
        untilFull(n -> keyed(delete(name("none".repeat(60))), n));

        assertEquals(ProblemCode.STORAGE_FULL, codeOf(told(new Request.SetAcl(FILE, "a", "b", "c", null))));
        assertEquals(
                ProblemCode.STORAGE_FULL,
                codeOf(told(new Request.Transaction(List.of(), List.of(delete(FILE), delete(FILE)), List.of()))));
        assertInstanceOf(Reply.KeptAlive.class, told(new Request.KeepAlive("holder", 0, 0)));
        assertInstanceOf(Reply.Released.class, told(ClientCall.of(new Request.Release(FILE), "holder")));
        assertInstanceOf(Reply.Done.class, told(keyed(delete(FILE), "real")));
        assertInstanceOf(Reply.Done.class, told(keyed(delete(FILE), "real")), "a retry");
        assertInstanceOf(
                Reply.Transacted.class,
                told(new Request.Transaction(List.of(), List.of(delete(name("second"))), List.of())));
        assertInstanceOf(Reply.Done.class, told(new Request.CloseSession("holder", 0)));
        assertEquals(leader.state().recomputedDigest(), leader.state().digest());
    }

    @Test
    void writesOnTheirWayCount() {
        leader.hold();
        long last = 0;
        for (int n = 0; n < 100; n++) {
            last = leader.call(ClientCall.of(write(name("f" + n), QUARTER)));
        }
        leader.call(ClientCall.of(delete(FILE)));

        assertEquals(ProblemCode.OVERLOADED, codeOf(leader.reply(last)));
        assertNull(leader.answers().get(last + 1), "the deletion is in the log");
        leader.choose(leader.log().size());
        assertTrue(leader.state().heapBytes() < LIMIT);
    }

    @Test
    void writesThatFindTheRestOfTheHeapPromisedToOthersLearnThatItIsFull() {
        for (int n = 0; n < 14; n++) {
            told(write(name("f" + n), QUARTER));
        }
        leader.hold();
        leader.call(ClientCall.of(write(name("first"), QUARTER)));

        assertEquals(ProblemCode.STORAGE_FULL, codeOf(told(write(name("second"), QUARTER))));
    }

    @Test
    void outcomesThatWereDeliveredDoNotKeepTheCellFull() {
        ClientCall failing = ClientCall.of(delete(name("none".repeat(60))));
        while (leader.state().heapBytes() < LIMIT * 1.1) {
            leader.call(failing);
        }
        assertEquals(ProblemCode.STORAGE_FULL, codeOf(leader.reply(leader.call(ClientCall.of(write(FILE, 1))))));

        assertInstanceOf(Reply.Written.class, told(write(FILE, 1)));
    }

    @Test
    void largeOutcomesWaitWhileAnOlderCallKeepsThemInTheState() {
        told(write(FILE, ReplySize.PAGE_BYTES));
        ClientCall large = ClientCall.of(reading(1, write(name("other"), 1)));
        leader.call(large);

        assertEquals(ProblemCode.OVERLOADED, codeOf(leader.reply(leader.call(large))));
        assertInstanceOf(Reply.Transacted.class, told(large));
    }

    @Test
    void aCellThatCanDropEventsTakesAnyNumberOfLongOnes() {
        leader.passMs(10);
        Name longName = name("d".repeat(250)).child("f".repeat(250));
        for (int n = 0; n < 10_000; n++) {
            assertInstanceOf(Reply.Written.class, told(write(longName, 1)));
        }

        assertTrue(leader.state().heapBytes() < LIMIT * 3 / 4);
    }

    @Test
    void aTransactionThatOnlyReadsLetsTheCellForgetAnEarlierKey() {
        told(keyed(write(FILE, 1), 1));

        assertInstanceOf(Reply.Transacted.class, told(keyed(reading(1), 2).forgetting("key-1")));
        assertEquals(0, leader.state().keptKeyCount());
    }

    @Test
    void copiesAreNotHandedOutOnceTheirRecordsTakeTheirShare() {
        told(new Request.OpenSession("reader", "", 60_000, Map.of(), true));
        IntPredicate isCached = n -> ((Reply.Cached) told(ClientCall.of(
                        new Request.Cached(new Request.ReadFile(name("n".repeat(240) + n))), "reader")))
                .cacheable();

        long copies = IntStream.range(0, CacheEntries.MAX_OF_A_SESSION)
                .takeWhile(isCached)
                .count();

        assertTrue(copies > 1_000 && copies < 2_000, copies + " copies");
        assertTrue(isCached.test(0), "it has this one already");
    }
}
