package io.lockservice.sim;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.wire.Version;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** An operator who upgrades the replicas, takes some back, and finishes the upgrade, at any time and without looking first. */
final class Upgrades {
    /** The slots that a cell must have before it counts as one that has served with its first version. */
    private static final long SERVED_SLOTS = 4;

    private final Cluster cluster;
    private final int firstVersion;
    private final SplittableRandom random;
    private final Marks marks;
    private boolean hasBegun;

    Upgrades(Cluster cluster, int firstVersion, SplittableRandom random, Marks marks) {
        this.cluster = cluster;
        this.firstVersion = firstVersion;
        this.random = random;
        this.marks = marks;
    }

    /**
     * Takes one step with {@code host}.
     *
     * @param restartAll upgrades every replica
     * @param startAgain starts a replica after a while
     */
    void step(Host host, Runnable restartAll, Consumer<Host> startAgain) {
        hasBegun |= cluster.members().stream().allMatch(each -> each.disk().durablyChosenSlot() >= SERVED_SLOTS);
        if (!hasBegun) {
            return;
        }
        int choice = random.nextInt(6);
        if (choice < 2) {
            restartAll.run();
        } else if (choice == 2) {
            finish(host);
        } else {
            marks.hit(host.version() == firstVersion ? "one replica upgraded" : "one replica gone back");
            host.install(host.version() == firstVersion ? Version.CURRENT : firstVersion);
            startAgain.accept(host);
        }
    }

    private void finish(Host through) {
        if (through.version() == Version.CURRENT) {
            through.call(
                    ClientCall.of(new Request.FinishUpgrade()),
                    2_000,
                    Input.Called.LINEARIZABLE,
                    answer -> marks.hit(answer.reply() instanceof Reply.Done ? "finish accepted" : "finish refused"));
        }
    }

    /** Upgrades the remaining replicas, because the cell may refuse them by now. */
    void complete() {
        if (hasBegun) {
            cluster.hosts().stream()
                    .filter(host -> host.version() != Version.CURRENT)
                    .forEach(host -> host.install(Version.CURRENT));
        }
    }
}
