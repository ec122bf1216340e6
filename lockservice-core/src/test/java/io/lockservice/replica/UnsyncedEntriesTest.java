package io.lockservice.replica;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.PAXOS_WINDOW_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The disk of a replica stalls, so that its journal still has an older value of slots whose chosen value it knows.
 * Peers that ask it for the log must not get the older value.
 */
@Tag("long")
class UnsyncedEntriesTest {
    private static final int SMALLEST_WINDOW = 1 << 20;

    private static void newcomerAsksDuringAStall(NeverChosen scene, int contentBytes) {
        for (int i = 0; i < 8; i++) {
            scene.cell.leader().write("large " + i, new byte[contentBytes]);
        }
        scene.observer.disk().stall();
        scene.cell.deliverAll();
        scene.cell.run(1_500);
        expectNewcomerToLearnWhatWasChosen(scene);
    }

    /** It gets the log from the observer alone. */
    private static void expectNewcomerToLearnWhatWasChosen(NeverChosen scene) {
        ScriptedReplica newcomer = scene.cell.newcomer(4);
        ScriptedReplica asked = scene.formerLeader;
        assertEquals(new Reply.Done(), asked.call(new Request.AddReplica(4, "host-4", 1, 1)));
        newcomer.start();
        scene.cell.deliverOnly(sent -> sent.to() != newcomer.id()
                || sent.from() == scene.observer.id()
                || !isOf(PaxosMessage.ChosenEntries.class, sent));
        scene.cell.run(3_000);
        scene.cell.deliverAll();
        scene.observer.disk().resume();
        scene.cell.run(5_000);
        scene.cell.replicas().forEach(each -> assertEquals("acknowledged", each.readHere("color")));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 250_000})
    void aFollowerKeepsUnsyncedEntriesEvenWithASmallWindow(int contentBytes) {
        newcomerAsksDuringAStall(new NeverChosen(each -> each.set(PAXOS_WINDOW_BYTES, SMALLEST_WINDOW)), contentBytes);
    }

    @Test
    void aFollowerKeepsUnsyncedEntriesWithLargeContent() {
        NeverChosen scene = new NeverChosen(
                each -> each.set(PAXOS_WINDOW_BYTES, SMALLEST_WINDOW).set(FILES_MAX_CONTENT_BYTES, 4 << 20));
        newcomerAsksDuringAStall(scene, 4 << 20);
    }

    /**
     * The new leader learns the chosen values when it is elected. Then its disk stalls, and its followers choose large slots
     * without it.
     */
    @Test
    void aLeaderKeepsUnsyncedEntries() {
        NeverChosen scene = new NeverChosen(
                each -> each.set(PAXOS_WINDOW_BYTES, SMALLEST_WINDOW).set(FILES_MAX_CONTENT_BYTES, 4 << 20));
        ScriptedReplica elected = scene.observer;
        ScriptedReplica before = scene.cell.leader();
        before.kill();
        boolean[] campaigns = {false};
        scene.cell.deliverOnly(sent -> {
            if (sent.from() == elected.id() && isOf(PaxosMessage.Prepare.class, sent)) {
                campaigns[0] = true;
                elected.disk().stall();
            }
            boolean comesTooEarly = !campaigns[0] && isOf(PaxosMessage.ChosenEntries.class, sent);
            return sent.from() == elected.id() || !(comesTooEarly || isOf(PaxosMessage.Probe.class, sent));
        });
        scene.cell.runUntil(() -> elected.running().status().role().equals("leader"));
        before.start();
        scene.cell.runUntil(elected::servesAlone);
        for (int i = 0; i < 6; i++) {
            Request large = ScriptedReplica.writing("large " + i, new byte[4 << 20]);
            elected.ask(ClientCall.of(large), 5_000, Input.Called.LINEARIZABLE);
        }
        scene.cell.run(100);
        scene.cell.deliverAll();
        expectNewcomerToLearnWhatWasChosen(scene);
    }

    private static boolean isOf(Class<? extends PaxosMessage> kind, ScriptedCell.Sent sent) {
        return sent.message() instanceof Message.Consensus consensus && kind.isInstance(consensus.message());
    }
}
