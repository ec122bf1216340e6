package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.settings.Setting;
import io.lockservice.wire.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The features that a cell uses follow from its log. They rise with an upgrade, and nothing lowers them. */
final class ClusterVersionTest {
    private static final int CURRENT = Version.CURRENT;

    /** The version that the replicas accept as a peer after {@link #startWithThePreviousVersion}. */
    private static final int PREVIOUS = CURRENT - 1;

    private static final int OUTDATED = Version.OLDEST_PEER - 1;

    private final ScriptedCell cell = new ScriptedCell(3);
    private int names;

    private void restartAllAs(int version) {
        cell.replicas().forEach(each -> each.restartAs(version));
        cell.leader();
        cell.run(2_000);
    }

    private void startWithThePreviousVersion() {
        cell.replicas().forEach(each -> each.acceptPeersFrom(PREVIOUS));
        restartAllAs(PREVIOUS);
    }

    /** Stops all replicas, and starts the first two. */
    private void restartWithoutTheThird() {
        cell.replica(3).kill();
        cell.replica(1).restartAs(CURRENT);
        cell.replica(2).restartAs(CURRENT);
    }

    private ScriptedReplica follower() {
        return cell.replica(cell.leader().id() % 3 + 1);
    }

    private ClusterVersion level() {
        return cell.leader().running().state().level();
    }

    private Reply.CellLevel shown() {
        return Objects.requireNonNull(((Reply.CellState) cell.leader().call(new Request.GetCell())).level());
    }

    private Reply inSession(Request request) {
        return cell.leader().call(ClientCall.of(request, "s" + names), Input.Called.LINEARIZABLE);
    }

    private Reply lockInNewSession(String file) {
        cell.leader().call(new Request.OpenSession("s" + ++names, "", 12_000, Map.of(), false));
        return inSession(
                new Request.Acquire(name(file), LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "", 0, null));
    }

    private static Name name(String file) {
        return Name.parse("/ls/local/" + file, ScriptedCell.NAME);
    }

    private boolean keepsWhatIsWrittenToALock() {
        String file = "lock" + names;
        assertInstanceOf(Reply.Granted.class, lockInNewSession(file));
        cell.leader().write(file, "result");
        assertInstanceOf(Reply.Released.class, inSession(new Request.Release(name(file))));
        return cell.leader().read(file).equals("result");
    }

    private boolean locksBelowAFile() {
        cell.leader().write("file", "content");
        return lockInNewSession("file/lock" + names) instanceof Reply.Granted;
    }

    private static Problem refusal(Reply reply) {
        return assertInstanceOf(Reply.Failed.class, reply).problem();
    }

    @Test
    void anOlderLeaderDoesNotGetToCallAnUpgradeFinished() {
        startWithThePreviousVersion();
        ScriptedReplica upgraded = cell.replica(cell.leader().id() % 3 + 1);
        upgraded.restartAs(CURRENT);
        cell.run(1_000);
        assertEquals(
                ProblemCode.REPLICA_TOO_OLD,
                refusal(upgraded.call(new Request.FinishUpgrade())).code());
    }

    @Test
    void aNewCellUsesEveryFeature() {
        cell.startAll();
        assertEquals(ClusterVersion.of(CURRENT), level());
        assertEquals("", shown().heldBack());
    }

    @Test
    void aRestartWithoutOneMemberKeepsTheLevelAndTheQuotas() {
        cell.replicas().forEach(each -> each.set(Setting.QUOTAS_CONTENT_BYTES, 1_000));
        restartAllAs(CURRENT);
        restartWithoutTheThird();
        assertTrue(keepsWhatIsWrittenToALock());
        assertTrue(locksBelowAFile());
        Reply large = cell.leader().call(ScriptedReplica.writing("large", new byte[5_000]));
        assertEquals(ProblemCode.QUOTA_EXCEEDED, refusal(large).code());
        assertEquals(
                List.of(CURRENT, CURRENT, 0),
                shown().members().stream().map(Reply.MemberVersion::version).toList());
    }

    @Test
    void aMemberThatIsAddedBeforeItRunsKeepsTheLevel() {
        cell.startAll();
        assertEquals(new Reply.Done(), cell.leader().call(new Request.AddReplica(4, "host-4", 1, 1)));
        assertTrue(keepsWhatIsWrittenToALock());
        assertEquals("", shown().heldBack());
    }

    @Test
    void aCheckpointHasTheLevel() {
        startWithThePreviousVersion();
        restartAllAs(CURRENT);
        cell.replicas().forEach(each -> each.give(new Input.CheckpointWanted()));
        cell.run(1_000);
        restartWithoutTheThird();
        assertEquals(new ClusterVersion(CURRENT, PREVIOUS), level());
    }

    @Test
    void theLevelRisesWithTheLastMemberAndTheWayBackStaysOpen() {
        startWithThePreviousVersion();
        restartWithoutTheThird();
        assertEquals(ClusterVersion.of(PREVIOUS), level());
        assertTrue(shown().heldBack().startsWith("replica 3 has not told its version"), shown().heldBack());
        assertEquals(
                ProblemCode.REPLICA_TOO_OLD,
                refusal(cell.leader().call(new Request.FinishUpgrade())).code());
        cell.replica(3).restartAs(PREVIOUS);
        cell.run(2_000);
        assertTrue(shown().heldBack().startsWith("replica 3 runs version " + PREVIOUS), shown().heldBack());
        cell.replica(3).restartAs(CURRENT);
        cell.run(2_000);
        assertEquals(new ClusterVersion(CURRENT, PREVIOUS), level());
        assertTrue(shown().heldBack().endsWith("lockctl upgrade finish"), shown().heldBack());

        ScriptedReplica back = follower();
        back.restartAs(PREVIOUS);
        back.write("through-the-old-one", "served");
        assertEquals(new ClusterVersion(CURRENT, PREVIOUS), level());
    }

    @Test
    void afterTheFinishAllFeaturesAreUsedAndAnOlderMemberIsRefused() {
        startWithThePreviousVersion();
        restartAllAs(CURRENT);
        assertEquals(new Reply.Done(), follower().call(new Request.FinishUpgrade()));
        assertEquals(ClusterVersion.of(CURRENT), level());
        assertTrue(locksBelowAFile());
        assertEquals(new Reply.Done(), follower().call(new Request.FinishUpgrade()), "a repeat");

        ScriptedReplica back = follower();
        back.restartAs(PREVIOUS);
        String why = "the cell rejects replica " + back.id() + ": it runs version " + PREVIOUS + ", and needs version "
                + CURRENT;
        cell.run(5_000);
        assertFalse(back.running().status().ready());
        assertTrue(shown().members().get(back.id() - 1).refusal().startsWith(why));
        cell.leader().kill();
        cell.run(10_000);
        assertFalse(back.servesAlone(), "it gets no vote");
    }

    @Test
    void aNewMemberMustRunTheVersionOfTheLevel() {
        startWithThePreviousVersion();
        restartAllAs(CURRENT);
        cell.leader().call(new Request.AddReplica(4, "host-4", 1, 1));
        cell.newcomer(4).acceptPeersFrom(PREVIOUS);
        cell.replica(4).restartAs(PREVIOUS);
        cell.run(5_000);
        assertFalse(cell.leader().running().configuration().isVoter(4));
        assertFalse(cell.replica(4).running().status().ready());
        assertTrue(shown().members().get(3).refusal().contains("needs version " + CURRENT));
        cell.replica(4).restartAs(CURRENT);
        cell.runUntil(() -> cell.replica(1).running().configuration().isVoter(4));
    }

    @Test
    void aReplicaAmongOutdatedPeersSaysWhatToDoAndLeavesThemServing() {
        restartAllAs(OUTDATED);
        ScriptedReplica upgraded = follower();
        upgraded.restartAs(CURRENT);
        long slot = upgraded.running().status().appliedSlot();
        cell.leader().write("file", "served");
        cell.run(5_000);

        assertEquals(slot, upgraded.running().status().appliedSlot());
        String reason = upgraded.running().status().notReadyReason();
        assertTrue(reason.contains("runs version " + OUTDATED) && reason.contains("upgrade replica"), reason);
        assertEquals(ClusterVersion.of(OUTDATED), level());

        upgraded.restartAs(OUTDATED);
        cell.runUntil(() -> upgraded.running().status().ready());
        assertEquals("served", upgraded.read("file"));
    }

    @Test
    void theFirstUpgradedMajorityFinishesTheUpgradeOfOldData() {
        restartAllAs(OUTDATED);
        cell.leader().write("file", "old");
        restartWithoutTheThird();
        assertEquals(Version.OLDEST_PEER, level().oldest());
        assertEquals("old", cell.leader().read("file"));

        cell.replica(3).restartAs(OUTDATED);
        cell.run(5_000);
        assertFalse(cell.replica(3).running().status().ready());
        assertTrue(shown().members().get(2).refusal().contains("upgrade replica 3"));
        cell.replica(3).restartAs(CURRENT);
        cell.runUntil(() -> cell.replica(3).running().status().ready());
    }

    @Test
    void aReplicaThatWasNeverAddedSaysHowToAddIt() {
        cell.startAll();
        cell.leader();
        ScriptedReplica stranger = cell.newcomer(4);
        stranger.start();
        cell.run(3_000);
        String reason = stranger.running().status().notReadyReason();
        assertTrue(reason.contains("lockctl members add 4"), reason);
    }
}
