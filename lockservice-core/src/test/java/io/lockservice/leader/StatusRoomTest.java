package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An instance that was accepted can change its status, whatever is full. */
final class StatusRoomTest {
    private static final Name SERVICE =
            Name.root(LeadingAlone.CELL).child("services").child("web");
    private static final String CHECKS = ClientCall.operator("checks");
    private static final String SESSION = SessionOwner.id("s", "a");
    private static final String FIELDS =
            "{\"address\":\"h\",\"port\":1,\"metadata\":{\"a\":\"b\",\"status\":\"c\"},\"weight\":1";
    private static final long HEAP_BYTES = 1 << 20;

    private LeadingAlone leader = new LeadingAlone();
    private int keys;

    enum Full {
        HEAP(null),
        DISK(null),
        NODES(Setting.QUOTAS_NODES),
        BYTES(Setting.QUOTAS_CONTENT_BYTES),
        DIRECTORY_NODES(Setting.QUOTAS_DIRECTORY_NODES),
        DIRECTORY_BYTES(Setting.QUOTAS_DIRECTORY_CONTENT_BYTES),
        PRINCIPAL_NODES(Setting.QUOTAS_PRINCIPAL_NODES),
        PRINCIPAL_BYTES(Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES);

        final @Nullable Setting quota;

        Full(@Nullable Setting quota) {
            this.quota = quota;
        }
    }

    private boolean isDone(String principal, Request request) {
        return isDone(principal, request, null);
    }

    private boolean isDone(String principal, Request request, ClientCall.@Nullable Idempotency key) {
        leader.delivered();
        String session = request instanceof Request.Register ? SESSION : null;
        return !(leader.reply(leader.call(new ClientCall(request, principal, session, key, null)))
                instanceof Reply.Failed);
    }

    private static Content content(String text) {
        return new Content(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Request register(int id, String end) {
        return new Request.Register(SERVICE.child("i" + id), content(FIELDS + end));
    }

    private static Request mark(InstanceMark mark, int id, String text) {
        return new Request.WriteFile(mark.beside(SERVICE.child("i" + id)), content(text), Condition.NONE, true, false);
    }

    private static String down(String reason) {
        return ",\"status\":\"down\",\"reason\":\"" + reason + "\"}";
    }

    /** Returns how many instances there are. */
    private int fill(Full full) {
        if (full.quota != null) {
            leader = new LeadingAlone(
                    Settings.DEFAULT.with(full.quota, full.name().endsWith("BYTES") ? 4_096 : 20));
        }
        leader.heapLimit(HEAP_BYTES);
        leader.passMs(10);
        assertTrue(isDone("a", new Request.OpenSession(SESSION, "", 60_000, Map.of())));
        int count = 0;
        while (isDone("a", register(count, "}"))) {
            count++;
            leader.roomy(full != Full.DISK || count < 5);
        }
        assertTrue(count > 0);
        return count;
    }

    @ParameterizedTest
    @EnumSource
    void everyInstanceCanBeDrainedAndGoDown(Full full) {
        int count = fill(full);
        for (int id = 0; id < count; id++) {
            assertTrue(
                    isDone("a", mark(InstanceMark.DRAIN, id, "{\"team\":true,\"reason\":\"new kernel\"}")),
                    "drain " + id);
            assertTrue(isDone("a", register(id, down("the cache is loading"))), "report " + id);
        }
        assertTrue(isDone(CHECKS, mark(InstanceMark.CHECK, 0, "{\"status\":\"down\"}")));
        assertTrue(isDone("a", register(0, "}")));
        assertTrue(leader.state().heapBytes() < HEAP_BYTES + HEAP_BYTES / 8, "the instances had room for that");
    }

    @ParameterizedTest
    @EnumSource(names = {"HEAP", "DISK", "DIRECTORY_BYTES"})
    void nothingElseUsesThatRoom(Full full) {
        int count = fill(full);
        String large = "x".repeat(8_000);
        assertFalse(
                isDone("a", mark(InstanceMark.DRAIN, count, large.substring(1_000))), "an id that is not registered");
        assertFalse(isDone("a", mark(InstanceMark.DRAIN, 0, large)));
        assertFalse(isDone("a", register(0, down(large))));
        assertFalse(isDone("a", register(0, ",\"status\":\"" + ",".repeat(3_000))), "no status");
        assertFalse(isDone("a", register(0, ",\"more\":\"" + large.substring(1_000) + "\"" + down(""))));
    }

    @Test
    void longReasonsTakeNoRoomOfOthers() {
        int count = fill(Full.HEAP);
        for (int id = 0; id < count; id++) {
            isDone("a", register(id, down(",".repeat(256))));
        }
        assertFalse(isDone("a", register(count - 1, down(",".repeat(256)))));
        assertTrue(isDone("b", mark(InstanceMark.DRAIN, 0, "x".repeat(3_000))));
        assertTrue(isDone("b", new Request.OpenSession(SessionOwner.id("s", "b"), "", 60_000, Map.of())));
    }

    @Test
    void theLongestReasonPassesAFullQuota() {
        fill(Full.DIRECTORY_BYTES);
        assertTrue(isDone("a", register(0, down("\\uD83D\\uDE00".repeat(256)))));
    }

    @Test
    void aProgramThatReportsWithoutPauseLeavesRoomForOthers() {
        fill(Full.HEAP);
        while (isDone("a", register(0, down("" + keys % 2)), new ClientCall.Idempotency("k" + keys++, 0))) {
            assertTrue(keys < 10_000, "the outcomes have a limit");
        }
        assertTrue(isDone("b", mark(InstanceMark.DRAIN, 1, "{}"), new ClientCall.Idempotency("k", 0)));
    }
}
