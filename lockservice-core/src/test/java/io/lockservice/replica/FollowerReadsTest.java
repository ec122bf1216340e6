package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A follower answers linearizable reads from its own state. */
final class FollowerReadsTest {
    private static final ClientCall READ = ClientCall.of(new Request.ReadFile(new Name("/ls/scripted/color")));

    private final ScriptedCell cell = started();
    private final ScriptedReplica leader = cell.leader();
    private final ScriptedReplica follower = cell.replica(leader.id() % 3 + 1);
    private final List<ScriptedCell.Sent> sent = new ArrayList<>();

    FollowerReadsTest() {
        leader.write("color", "old");
        cell.run(1_000);
        withhold(message -> false);
    }

    private static ScriptedCell started() {
        ScriptedCell cell = new ScriptedCell(3);
        cell.startAll();
        return cell;
    }

    /** The follower gets no such messages. */
    private void withhold(Predicate<Message> which) {
        cell.deliverOnly(each -> sent.add(each) && !(each.to() == follower.id() && which.test(each.message())));
    }

    private static boolean isOfLog(Message message) {
        return message instanceof Message.Consensus && message.isBulk();
    }

    private List<ScriptedCell.Sent> sent(Class<? extends Message> type) {
        return sent.stream().filter(each -> type.isInstance(each.message())).toList();
    }

    private long ask() {
        return follower.ask(READ, 5_000, Input.Called.LINEARIZABLE);
    }

    private String contentOf(long call) {
        cell.runUntil(() -> follower.answer(call) != null);
        Content content =
                assertInstanceOf(Reply.Node.class, follower.answer(call)).content();
        return new String(Objects.requireNonNull(content).bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void oneQuestionServesABurstAndNoContentCrosses() {
        leader.write("color", "new");
        long startMs = cell.nowMs();
        Stream.generate(this::ask).limit(3_000).toList().forEach(call -> assertEquals("new", contentOf(call)));
        assertEquals(1, sent(Message.AskPosition.class).size());
        assertEquals(List.of(), sent(Message.Forward.class));
        assertTrue(cell.nowMs() - startMs < 10, "the follower waits for no heartbeat");
    }

    @Test
    void aReadDoesNotJoinAnEarlierQuestion() {
        assertEquals("new", readWithALateAnswer(() -> {}));
    }

    @Test
    void anAnswerToAnEarlierProcessDoesNotCount() {
        assertEquals("new", readWithALateAnswer(() -> {
            follower.stop();
            follower.start();
            cell.run(1_000);
        }));
    }

    private String readWithALateAnswer(Runnable meanwhile) {
        withhold(message -> message instanceof Message.Position || isOfLog(message));
        ask();
        cell.run(10);
        ScriptedCell.Sent late = sent(Message.Position.class).get(0);
        meanwhile.run();
        leader.write("color", "new");
        long read = ask();
        cell.run(10);
        follower.give(new Input.Received(late.from(), late.data(), late.version(), late.message()));
        cell.run(10);
        cell.deliverAll();
        return contentOf(read);
    }

    @Test
    void aFollowerThatGetsNoLogLeavesItsReadsToTheLeader() {
        withhold(FollowerReadsTest::isOfLog);
        leader.write("color", "new");
        assertEquals("new", contentOf(ask()));
        long startMs = cell.nowMs();
        assertEquals("new", contentOf(ask()));
        assertTrue(cell.nowMs() - startMs < 10, "only the first read waits");
        withhold(message -> false);
        cell.run(2_000);
        assertEquals("new", contentOf(ask()));
        assertEquals(2, sent(Message.Forward.class).size());
    }

    @Test
    void aLeaderWithoutAMajorityTellsNoPosition() {
        cell.deliverOnly(
                each -> sent.add(each) && (each.to() != leader.id() || each.message() instanceof Message.OfCalls));
        cell.runUntil(() -> !leader.servesAlone());
        ask();
        cell.run(20);
        assertEquals(1, sent(Message.AskPosition.class).size());
        assertEquals(List.of(), sent(Message.Position.class));
    }

    @Test
    void aReadOutlastsTheLeader() {
        leader.kill();
        assertEquals("old", contentOf(ask()));
    }

    @Test
    void onlyACellWithoutALeaderSaysSo() {
        withhold(Message.Position.class::isInstance);
        assertEquals("TIMED_OUT", follower.read("color"));
        cell.separate(follower.id());
        assertEquals("NO_LEADER", follower.read("color"));
    }

    @Test
    void whatOnlyTheLeaderKnowsComesFromThere() {
        follower.call(new Request.ListSessions(1, ""));
        follower.call(new Request.GetCell());
        assertEquals(2, sent(Message.Forward.class).size());
        follower.call(ClientCall.of(new Request.GetCell()), Input.Called.LINEARIZABLE_HERE);
        assertEquals(2, sent(Message.Forward.class).size());
    }

    @Test
    void aBurstOfLongListsWaitsAtEachReplica() {
        for (int i = 0; i < 200; i++) {
            leader.write("file-" + i, "");
        }
        ClientCall list = ClientCall.of(new Request.ListChildren(Name.root(ScriptedCell.NAME), 1_000, ""));
        for (ScriptedReplica asked : List.of(leader, follower)) {
            List<Long> calls = Stream.generate(() -> asked.ask(list, 5_000, Input.Called.LINEARIZABLE))
                    .limit(400)
                    .toList();
            cell.run(1_000);
            calls.forEach(call -> assertInstanceOf(Reply.Children.class, asked.answer(call)));
        }
    }
}
