package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.scripted.ScriptedReplica;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A replica that installs a peer's checkpoint is stopped, killed, or finds the file damaged. The values that it had
 * accepted up to that checkpoint were never chosen, and no replica may use them.
 */
class TakenOverCheckpointTest {
    private final NeverChosen scene = new NeverChosen(usual -> {});

    /** The last effect before the process dies. */
    enum Moment {
        THE_TRANSFER_BEGINS,
        A_CHUNK_IS_STORED,
        THE_FILE_HAS_ITS_NAME,
        THE_JOURNAL_IS_TOLD,
        THE_STATE_IS_REPLACED;

        private boolean is(Effect effect) {
            return switch (this) {
                case THE_TRANSFER_BEGINS -> effect instanceof Effect.ResumeTransfer;
                case A_CHUNK_IS_STORED -> effect instanceof Effect.StoreChunk;
                case THE_FILE_HAS_ITS_NAME -> effect instanceof Effect.InstallCheckpoint;
                case THE_JOURNAL_IS_TOLD ->
                    effect instanceof Effect.Persist persist && persist.record() instanceof LogRecord.Installed;
                case THE_STATE_IS_REPLACED -> effect instanceof Effect.Happened happened && happened.replaced();
            };
        }
    }

    private void dieWhileTakingOver(Moment moment) {
        scene.observer.killAfter(moment::is);
        takeOver();
    }

    private void takeOver() {
        scene.dropTheLog();
        scene.observer.start();
        scene.cell.runUntil(() -> !scene.observer.isRunning());
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatLostItsDiskLearnsTheLogFromOneThatWasKilled(Moment moment) {
        dieWhileTakingOver(moment);
        expectNewcomerToLearnWhatWasChosen();
    }

    /** The storage completes the installation, but the replica is no longer told. */
    @ParameterizedTest
    @EnumSource
    void aReplicaThatLostItsDiskLearnsTheLogFromOneThatWasStopped(Moment moment) {
        scene.observer.stopAfter(moment::is);
        takeOver();
        expectNewcomerToLearnWhatWasChosen();
    }

    private void expectNewcomerToLearnWhatWasChosen() {
        scene.observer.start();
        scene.cell.run(5_000);
        ScriptedReplica newcomer = scene.third;
        newcomer.loseDisk();
        scene.cell.run(2_000);
        newcomer.start();
        scene.cell.run(10_000);
        assertEquals("acknowledged", newcomer.readHere("color"));
        scene.cell.leader().call(new Request.MoveLeader(newcomer.id()));
        scene.cell.run(2_000);
        scene.cell.replicas().forEach(each -> assertEquals("acknowledged", each.read("color")));
    }

    @ParameterizedTest
    @EnumSource
    void theCheckpointIsFoundDamagedAfterTheKill(Moment moment) {
        dieWhileTakingOver(moment);
        scene.observer.start();
        scene.cell.run(2_000);
        scene.observer.kill();
        scene.observer.disk().damageNewestCheckpoint();
        scene.observer.start();
        scene.cell.run(5_000);
        assertEquals("acknowledged", scene.observer.readHere("color"));
    }

    @ParameterizedTest
    @EnumSource
    void theCheckpointIsFoundDamagedAtTheVeryNextStart(Moment moment) {
        dieWhileTakingOver(moment);
        scene.observer.disk().damageNewestCheckpoint();
        scene.observer.start();
        scene.cell.run(5_000);
        assertEquals("acknowledged", scene.observer.readHere("color"));
    }

    /** The entries after the newest checkpoint were replayed as chosen, so peers can have them. */
    @Test
    void aRestartedReplicaStillGivesPeersTheLogAboveItsCheckpoint() {
        scene.cell.deliverAll();
        scene.cell.run(2_000);
        ScriptedReplica leader = scene.cell.leader();
        scene.cell.replicas().forEach(each -> each.give(new Input.CheckpointWanted()));
        scene.cell.run(200);
        ScriptedReplica away = scene.cell.replica(leader.id() % 3 + 1);
        away.kill();
        leader.write("color", "newer");
        scene.cell.run(1_000);
        scene.cell.replicas().stream().filter(each -> each != away).forEach(each -> {
            each.kill();
            each.start();
        });
        away.killAfter(effect -> effect instanceof Effect.ResumeTransfer);
        away.start();
        scene.cell.run(5_000);
        assertEquals("newer", away.readHere("color"));
        assertEquals(new Reply.Done(), scene.cell.leader().call(new Request.MoveLeader(away.id())));
    }
}
