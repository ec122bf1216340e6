package io.lockservice.server.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Grant;
import io.lockservice.api.LeaderMarks;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.wire.Feature;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tags that a view derives from leader marks. The test decides which commands share a step of the replica. */
final class LeaderTagsTest {
    private static final Name ROOT = Name.root("paris");
    private static final Name WEB = ROOT.child("services").child("web");
    private static final Name LOCK = ROOT.child("election");

    private final Deque<Handler<?>> turns = new ArrayDeque<>();
    private final Context context = (Context) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Context.class}, (_, method, arguments) -> {
                assertEquals("runOnContext", method.getName(), "no reading fails");
                return turns.add((Handler<?>) arguments[0]);
            });
    private final StateMachine state = new StateMachine("paris", 1 << 10);
    private final ServiceView view = new ServiceView(state, context, true);
    private long lastCall;

    @BeforeEach
    void start() {
        List.of("a", "b", "c").forEach(id -> register(id, ""));
        view.start();
        step();
    }

    private void apply(Request request, @Nullable String session) {
        ClientCall call = new ClientCall(request, ClientCall.ANONYMOUS, session, null, null);
        RequestId requestId = new RequestId(1, 1, ++lastCall, lastCall);
        Reply reply = state.apply(new Command.Client(Feature.OWNERS.rules(), state.epoch(), requestId, call))
                .reply();
        assertFalse(reply instanceof Reply.Failed, () -> call + ": " + reply);
    }

    private void step() {
        view.stepped();
        while (!turns.isEmpty()) {
            turns.remove().handle(null);
        }
    }

    private void write(Name file, Content content) {
        apply(new Request.WriteFile(file, content, Condition.NONE, true, false), null);
    }

    private void register(String id, String tags) {
        String json = "{\"address\":\"10.0.0.1\",\"port\":80,\"tags\":[" + tags + "]}";
        write(WEB.child(id), new Content(json.getBytes(UTF_8)));
    }

    /** Requests the lock in a new session that is named after the instance. */
    private void campaign(String id) {
        apply(new Request.OpenSession(id, id, 60_000, Map.of()), null);
        apply(new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 60_000, true, LockCreation.EPHEMERAL, ""), id);
    }

    private void advertise(String id) {
        Grant grant = Objects.requireNonNull(state.held(LOCK, id));
        LeaderMark mark = new LeaderMark("leader", id, grant.sequencer());
        write(mark.fileIn(WEB), mark.toContent());
    }

    private void lead(String id) {
        campaign(id);
        advertise(id);
    }

    private void resign(String id) {
        apply(new Request.Release(LOCK), id);
    }

    private List<String> leaders() {
        return view.labelled("web").stream()
                .filter(each -> each.instance().tags().stream().anyMatch("leader"::equalsIgnoreCase))
                .map(Registered::id)
                .toList();
    }

    private List<String> changedAfter(long revision) {
        Map<Name, @Nullable Registered> changed = view.changedAfter(WEB, revision, ClientCall.ANONYMOUS);
        assertNotNull(changed);
        return changed.keySet().stream().map(Name::leaf).toList();
    }

    @Test
    void aDiffHasOnlyTheFormerAndTheNewLeader() {
        lead("a");
        step();
        long before = state.revision();
        resign("a");
        lead("b");
        step();
        assertEquals(List.of("b"), leaders());
        assertEquals(List.of("a", "b"), changedAfter(before));
    }

    @Test
    void aReplicaThatSkipsALeaderCorrectsTheWatchersOfOtherReplicas() {
        lead("a");
        long seenElsewhere = state.revision();
        resign("a");
        step();
        assertEquals(List.of("a"), changedAfter(seenElsewhere));

        lead("b");
        seenElsewhere = state.revision();
        resign("b");
        lead("c");
        step();
        assertEquals(List.of("c"), leaders());
        assertNull(view.changedAfter(WEB, seenElsewhere, ClientCall.ANONYMOUS), "the watcher needs the whole list");
    }

    @Test
    void aNewCandidateWakesNoWatcher() {
        lead("a");
        step();
        long before = state.revision();
        List<String> told = new ArrayList<>();
        view.watch("web", () -> told.add("changed"));
        campaign("b");
        step();
        assertEquals(List.of(), told);
        assertFalse(view.hasChangedSince("web", before));

        resign("a");
        step();
        assertEquals(List.of("changed"), told);
        assertEquals(List.of(), leaders(), "the next holder has not advertised itself");
    }

    @Test
    void aRegisteredTagIsHiddenWhileThereIsALeader() {
        register("b", "\"Leader\",\"blue\"");
        register("a", "\"leader\"");
        lead("a");
        step();
        register("c", "\"leader\"");
        step();
        assertEquals(List.of("a"), leaders());
        assertEquals(
                List.of(List.of("leader"), List.of("blue"), List.of()),
                view.labelled("web").stream()
                        .map(each -> each.instance().tags())
                        .toList());

        resign("a");
        step();
        assertEquals(List.of("a", "b", "c"), leaders());
    }

    @Test
    void aViewThatLoadsFindsTheLeaderAndFollowsItsLock() {
        lead("b");
        view.start();
        step();
        assertEquals(List.of("b"), leaders());
        apply(new Request.ForceRelease(LOCK), null);
        step();
        assertEquals(List.of(), leaders());
    }

    @Test
    void aRestoredBackupHasNoLeader() {
        lead("a");
        state.riseTo(state.highestNumber() + 1_000);
        view.start();
        step();
        assertEquals(List.of(), leaders());
    }

    @Test
    void aMarkIsNoInstanceAndKeepsNoServiceInTheList() {
        lead("a");
        List.of("a", "b", "c").forEach(id -> apply(new Request.DeleteNode(WEB.child(id), false, Condition.NONE), null));
        view.start();
        step();
        assertEquals(0, view.size(WEB));
        assertTrue(view.isLeaderTag(WEB, "leader"));

        apply(new Request.DeleteNode(WEB, true, Condition.NONE), null);
        step();
        assertFalse(view.isLeaderTag(WEB, "leader"));
        assertEquals(Map.of(), view.services(ClientCall.ANONYMOUS));
    }

    @Test
    void aFileWithOtherContentHasNoEffect() {
        campaign("a");
        Sequencer valid = Objects.requireNonNull(state.held(LOCK, "a")).sequencer();
        Sequencer foreign = new Sequencer("/ls/other//", LockMode.EXCLUSIVE, 1, 1, 1);
        Name marks = LeaderMarks.directoryOf(WEB);
        write(marks.child("text"), new Content("no JSON".getBytes(UTF_8)));
        write(marks.child("other-tag"), new LeaderMark("leader", "a", valid).toContent());
        write(marks.child("leader"), new LeaderMark("leader", "b", foreign).toContent());
        step();
        assertEquals(List.of(), leaders());
    }
}
