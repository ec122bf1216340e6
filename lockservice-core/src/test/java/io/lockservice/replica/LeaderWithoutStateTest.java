package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import org.junit.jupiter.api.Test;

/** A replica that is elected but first has to fetch a checkpoint hands over to a replica that has the state. */
final class LeaderWithoutStateTest {
    private final NeverChosen scene = new NeverChosen(usual -> {});

    private boolean isDelivered(ScriptedCell.Sent sent) {
        boolean isProbe = sent.message() instanceof Message.Consensus consensus
                && consensus.message() instanceof PaxosMessage.Probe;
        boolean isTransfer = sent.message() instanceof Message.Transferring;
        return isProbe ? sent.from() == scene.observer.id() : !isTransfer;
    }

    @Test
    void aLeaderThatCannotCatchUpHandsOver() {
        scene.dropTheLog();
        scene.cell.deliverOnly(this::isDelivered);
        scene.cell.replicas().stream().filter(ScriptedReplica::isRunning).forEach(ScriptedReplica::kill);
        scene.cell.startAll();
        ScriptedReplica leader = scene.cell.leader();
        assertNotEquals(scene.observer.id(), leader.id());
        assertEquals("acknowledged", leader.read("color"));
    }
}
