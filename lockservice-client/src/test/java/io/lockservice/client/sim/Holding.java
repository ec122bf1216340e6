package io.lockservice.client.sim;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.HoldState;
import io.lockservice.LockLostException;
import io.lockservice.WriteOption;
import io.lockservice.api.Sequencer;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.client.transport.Call;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpMethod;
import java.util.concurrent.CancellationException;

/** The work of a thread under one {@link Hold}, with the checks of what a hold promises. */
final class Holding {
    private static final String FILE = Cell.ROOT + "/fenced";

    /** The client's timers count whole milliseconds. */
    private static final long ROUNDING_MS = 2;

    final Hold hold;

    /** The node of the hold's last lock. */
    final String node;

    private final Service service;
    private final Program program;
    private final World world;
    private final WriteOption fence;
    private final Promise<Void> told = Promise.promise();

    /** Work that neither listens nor looks never learns of a stop, except by an interrupt. */
    private final boolean looks;

    private long heldMs;
    private long stopsByMs;
    private boolean waitsForInterrupt;
    private boolean isWorking = true;
    private boolean isOver;
    private boolean isReleaseBegun;

    Holding(Service service, Hold hold) {
        this.service = service;
        this.program = service.program;
        this.world = program.world;
        this.hold = hold;
        this.node = Sequencer.parse(hold.sequencer()).orElseThrow().name();
        this.fence = WriteOption.fencedBy(hold);
        this.looks = program.random.percent(75);
        this.heldMs = world.time.elapsedMs();
        if (looks) {
            hold.onLost(told::tryComplete);
        }
        service.gave(hold);
        if (world.cell.isGranted(node, hold.token())) {
            world.cell.lock(node).holders().stream()
                    .filter(each -> each.token() == hold.token())
                    .forEach(own -> program.network.observe(call -> expectNoReleaseInShutdown(call, own.session())));
        }
    }

    /** A client that shuts down never releases a lock while the lock's callback or block is still running. */
    private void expectNoReleaseInShutdown(Call call, String session) {
        boolean releases = call.method().equals(HttpMethod.DELETE)
                && (call.path().startsWith("/v1/sessions/" + session)
                        || (call.path().startsWith("/v1/locks" + node)
                                && session.equals(call.headers().get("Lockservice-Session"))));
        if (releases && !isReleaseBegun) {
            isReleaseBegun = true;
            world.trace.expect(
                    !isWorking || !service.isShuttingDown() || !world.cell.isGranted(node, hold.token()),
                    () -> "the shutdown of " + program.name + " releases " + hold + " under running code");
        }
    }

    /**
     * Whether the program relies on the lock. After the hold has ended, running work has the manual's time to stop: a second, or a sixth
     * of a short lease. A leader's step relies on it until the interrupt, unless its process was paused.
     */
    boolean isReliedOn() {
        long nowMs = world.time.elapsedMs();
        isOver = isOver || !ServiceParts.isHeld(hold);
        if (!isOver) {
            heldMs = nowMs;
            stopsByMs = nowMs + Math.min(1_000, program.options.leaseMs() / 6) - ROUNDING_MS;
        }
        // The client may have begun to release a lock that was lost before the shutdown. That request can wait for the
        // session.
        isReleaseBegun =
                isReleaseBegun || (isOver && isWorking && !service.isShuttingDown() && hold.state() == HoldState.LOST);
        return !isOver || (isWorking && nowMs < stopsByMs) || (waitsForInterrupt && program.hasRunSince(heldMs));
    }

    void believeExclusive() {
        world.beliefs.lock(program.name, node, hold.token(), this::isReliedOn);
    }

    /** Works for a while, or until the listener tells of a loss. Then closes the hold. */
    void workAndClose() throws InterruptedException {
        boolean wroteAfterLoss = false;
        try {
            ProgramThread.current().await(Future.any(program.work(), told.future()));
            finishStep();
            boolean wasLost = looks && !hold.isHeld();
            wroteAfterLoss = writes() && wasLost;
        } finally {
            String loss = close();
            // These two reasons leave all locks with the session, so that the last write may succeed.
            boolean mayWrite = loss.endsWith("renew its lease in time") || loss.contains("shutting down");
            world.trace.expect(
                    !wroteAfterLoss || mayWrite, () -> program.name + " has written although it knew that " + loss);
        }
    }

    /** The work of a leader. It waits for the end of its hold or for the interrupt, or it ends by itself, perhaps with an error. */
    void lead() throws InterruptedException {
        believeExclusive();
        try {
            if (program.random.percent(30)) {
                if (!world.isCalm() && program.random.percent(30)) {
                    hold.stepDown();
                }
                hold.waitLost();
            } else {
                waitsForInterrupt = true;
                ProgramThread.current()
                        .await(
                                program.random.percent(50)
                                        ? program.stand()
                                        : Promise.promise().future());
            }
        } finally {
            waitsForInterrupt = false;
            try {
                finishStep();
                var _ = writes();
            } finally {
                isWorking = false;
            }
        }
        if (!world.isCalm() && program.random.percent(30)) {
            throw new UnsupportedOperationException("the work has a bug");
        }
    }

    /** Work does not stop at once, and now and then it hangs for longer than a close waits. */
    private void finishStep() {
        ProgramThread.awaitTurn();
        boolean hangs = program.random.percent(service.isShuttingDown() ? 40 : 10) && !world.isCalm();
        ProgramThread.current().sleep(program.random.timeMs(hangs ? 30_000 : 1_500));
    }

    /** Whether a fenced write succeeds. It must not if the cell had ended the grant before. */
    private boolean writes() throws InterruptedException {
        boolean wasGranted = world.cell.isGranted(node, hold.token());
        try {
            service.call(
                    () -> service.api.write(FILE, "", fence),
                    () -> service.api.async().write(FILE, "", fence));
        } catch (CellException | CancellationException failure) {
            world.trace.tell(program.name, "cannot write: " + failure);
            return false;
        }
        world.trace.expect(wasGranted, () -> program.name + " has written without the lock of " + hold);
        return true;
    }

    /** Returns what the close says of a loss; empty if there was none. */
    String close() {
        isWorking = false;
        if (!looks) {
            return closeWithoutLook();
        }
        boolean wasHeld = hold.isHeld();
        String loss = "";
        try {
            hold.close();
        } catch (LockLostException e) {
            loss = String.valueOf(e.getMessage());
            program.watch("the news of a loss", told.future());
        }
        ProgramThread.awaitTurn();
        world.trace.expect(wasHeld == loss.isEmpty(), () -> "close and isHeld disagree on the loss of " + hold);
        return loss;
    }

    /** The block has run to its end, so only a loss may fail it. */
    private String closeWithoutLook() {
        boolean wasSafe = world.cell.isGranted(node, hold.token()) || world.beliefs.wasTaken(node);
        String loss = "";
        try {
            hold.close();
        } catch (LockLostException e) {
            loss = String.valueOf(e.getMessage());
        }
        ProgramThread.awaitTurn();
        world.trace.expect(!loss.contains("was not lost"), () -> "a stop has failed the block of " + hold);
        world.trace.expect(wasSafe || !loss.isEmpty(), () -> "a block has ended normally without " + hold);
        return loss;
    }
}
