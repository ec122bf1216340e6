package io.lockservice.replica;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * A cell of three in which one replica has accepted writes that were never chosen. The two others continued without it,
 * and chose and acknowledged other values for the same slots.
 */
final class NeverChosen {
    private static final int WRITES = 8;

    final ScriptedCell cell = new ScriptedCell(3);
    /** Has accepted a value that was never chosen. */
    final ScriptedReplica observer;
    /** Was the leader when the observer accepted that value, and has been restarted since. */
    final ScriptedReplica formerLeader;

    final ScriptedReplica third;

    /** {@code settings} is called with each replica before it starts. */
    NeverChosen(Consumer<ScriptedReplica> settings) {
        cell.replicas().forEach(settings);
        cell.startAll();
        formerLeader = cell.leader();
        observer = cell.replica(formerLeader.id() == 1 ? 2 : 1);
        third = cell.replica(6 - formerLeader.id() - observer.id());
        formerLeader.write("first", "1");
        cell.run(300);
        formerLeader.disk().stall();
        cell.deliverOnly(sent -> sent.to() == observer.id());
        for (int i = 0; i < WRITES; i++) {
            Request write = ScriptedReplica.writing("color", ("never chosen " + i).getBytes(StandardCharsets.UTF_8));
            formerLeader.ask(ClientCall.of(write), 5_000, Input.Called.LINEARIZABLE);
            cell.run(2);
        }
        cell.run(20);
        formerLeader.kill();
        cell.separate(observer.id());
        formerLeader.start();
        cell.leader().write("color", "acknowledged");
    }

    /** The two others drop the log that the observer lacks, so that only a checkpoint can bring it up to date. */
    void dropTheLog() {
        observer.kill();
        for (int round = 0; round < 2; round++) {
            cell.run(300);
            formerLeader.give(new Input.CheckpointWanted());
            third.give(new Input.CheckpointWanted());
            cell.run(300);
            cell.leader().write("later " + round, "x");
        }
        cell.deliverAll();
        for (ScriptedReplica each : new ScriptedReplica[] {formerLeader, third}) {
            cell.run(300);
            each.kill();
            each.start();
            cell.run(3_000);
        }
    }
}
