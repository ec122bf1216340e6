package io.lockservice.zookeeper.copy;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of the command. After an {@link Interruption} it begins again, and finds less to do. */
final class Copy {
    /** How often in a row a run may be interrupted without getting further. */
    private static final int MAX_STALLS = 5;

    record Options(boolean isDry, boolean isFinal, boolean overwrites) {}

    private final Ensemble source;
    private final Ensemble target;
    private final Options options;
    private final Progress progress;
    private final PrintWriter out;
    private final Marker marker;
    private final Zxids zxids;
    private final long startNanos = System.nanoTime();

    private Tree from = Tree.empty();
    private Tree to = Tree.empty();

    /** What the first plan was to do. Null until the run has begun to write. */
    private @Nullable String summary;

    private long leastOperations = Long.MAX_VALUE;
    private int stalls;
    private boolean raisesCounts;

    Copy(Ensemble source, Ensemble target, Options options, Progress progress, PrintWriter out) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.progress = progress;
        this.out = out;
        marker = new Marker(source, target);
        zxids = new Zxids(source, target);
    }

    /** Throws a {@link Failure} unless it succeeds. */
    void run() {
        while (true) {
            try {
                attempt();
                return;
            } catch (Interruption interruption) {
                progress.end();
                if (++stalls > MAX_STALLS) {
                    throw Failure.of(
                            "The copy cannot continue: " + interruption.getMessage()
                                    + ". The server's log may say why. ZooKeeper ends a connection if a request is above its jute.maxbuffer.");
                }
                out.println("The copy reads the trees again, because " + interruption.getMessage() + ".");
            }
        }
    }

    private void attempt() {
        Findings findings = new Findings();
        source.sync();
        target.sync();
        source.tryBatches();
        target.tryBatches();
        raisesCounts = target.raisesCounts();
        // The probes take zxids of the source, so they come before the source has to stand still.
        TreeChecks.warnOfLifetimes(source, findings);
        source.sync();
        long readAt = source.zxid();
        read("reading both trees", true, true);
        Plan plan = plan();
        check(plan, findings);
        if (options.isDry()) {
            out.println("No obstacles. The source has " + znodes() + ". A run would create "
                    + counts(plan, "change", "delete") + ", with " + Progress.number(plan.operations(raisesCounts))
                    + " operations.");
            return;
        }
        int skipped = write(plan);
        if (options.isFinal()) {
            compare(readAt);
        }
        source.sync();
        zxids.raise();
        target.sync();
        out.println(zxids.report());
        out.println("Created " + summary + " in " + Progress.secondsSince(startNanos) + ". "
                + (options.isFinal()
                        ? "Both trees are equal, with " + znodes() + "."
                        : "The source has " + znodes() + "."
                                + (skipped > 0
                                        ? " " + Progress.number(skipped)
                                                + " changed during the copy, and are left to the next run."
                                        : "")
                                + " Stop the programs, and run the copy with --final."));
    }

    private void read(String step, boolean readsSource, boolean readsTarget) {
        progress.begin(step, 0, "znodes");
        Executor thread = task -> new Thread(task, "reader").start();
        CompletableFuture<Tree> first = CompletableFuture.supplyAsync(
                () -> readsSource ? TreeReader.read(source, source.address(), from, progress) : from, thread);
        CompletableFuture<Tree> second = CompletableFuture.supplyAsync(
                () -> readsTarget ? TreeReader.read(target, target.address(), to, progress) : to, thread);
        Window.result(CompletableFuture.allOf(first, second));
        from = first.join();
        to = second.join();
        progress.end();
    }

    private Plan plan() {
        return Plan.of(from.znodes(), to.znodes(), target.address().isRoot());
    }

    private void check(Plan plan, Findings findings) {
        if (from.znodes().isEmpty() && from.unreadable().isEmpty()) {
            throw Failure.obstacles(
                    "The source has no persistent znode " + source.address().top()
                            + ". Check the path, and that SOURCE and TARGET are not swapped. Nothing was written.");
        }
        progress.begin("looking for obstacles", 0, "");
        TreeChecks.refuseOverlap(source, from, target);
        TreeChecks.check(source, from, target, to, options.isFinal(), findings);
        TreeChecks.warnOfQuotas(
                source,
                "The quotas of these znodes are not copied. A cell has its own, in cell.yaml.",
                progress,
                findings);
        TreeChecks.warnOfQuotas(
                target, "These znodes have quotas in the target. A hard quota can stop the copy.", progress, findings);
        String objection = options.overwrites() || summary != null ? null : marker.objection(to, plan);
        if (objection != null) {
            findings.obstacle(
                    objection
                            + ". The copy would change or delete these znodes. Check that SOURCE and TARGET are not swapped. To replace the tree, as on the way back, add --overwrite.",
                    target.address(),
                    plan.paths());
        }
        if (!plan.isEmpty()) {
            TargetProbes.check(target, to, plan, findings);
        }
        zxids.check(findings);
        if (target.isCell()) {
            TreeChecks.checkQuotasOfCell(target, from, findings);
            TreeChecks.warnOfHttp(target, from, findings);
        }
        progress.end();
        if (summary == null || findings.hasObstacles()) {
            findings.print(out, options.isDry());
        }
        if (findings.hasObstacles()) {
            throw Failure.obstacles(
                    summary == null
                            ? "There are obstacles. Nothing was written."
                            : "There are new obstacles. Remove them, and repeat the copy.");
        }
    }

    private int write(Plan plan) {
        if (plan.operations() < leastOperations) {
            leastOperations = plan.operations();
            stalls = 0;
        }
        boolean hasWritten = summary != null;
        if (summary == null) {
            summary = counts(plan, "changed", "deleted");
        }
        zxids.raise();
        if (plan.isEmpty() && !hasWritten) {
            marker.endIfOpen(to);
            return 0;
        } else if (!marker.begin()) {
            out.println("warning: The copy may not write its marker in " + Address.RESERVED
                    + " of the target, so the next run needs --overwrite.");
        }
        progress.begin("writing", plan.operations(raisesCounts), "operations");
        PlanWriter.Result written = PlanWriter.write(plan, source, target, raisesCounts, progress);
        progress.end();
        marker.end(to.aclWrites() - to.aclWrites(plan.deletions()) + written.aclWrites());
        return written.skipped();
    }

    /** The source comes last, so that no write to it during the run escapes. If its zxid is still {@code readAt}, there was none. */
    private void compare(long readAt) {
        target.sync();
        read("comparing the target", false, true);
        Tree before = from;
        source.sync();
        if (source.zxid() != readAt) {
            read("comparing the source", true, false);
        }
        Findings findings = new Findings();
        Set<String> moved = new HashSet<>(from.ephemeral());
        moved.addAll(from.unreadable());
        Stream.concat(before.znodes().keySet().stream(), from.znodes().keySet().stream())
                .filter(path ->
                        !Objects.equals(before.znodes().get(path), from.znodes().get(path)))
                .forEach(moved::add);
        findings.obstacle(
                "The source does not stand still: these znodes have changed during the run. Stop the programs that write them.",
                source.address(),
                moved);
        if (moved.isEmpty()) {
            Set<String> different = plan().paths();
            different.addAll(to.ephemeral());
            different.addAll(to.unreadable());
            findings.obstacle(
                    "These znodes differ from the source's. Stop the clients that write to the target.",
                    target.address(),
                    different);
        }
        Znode wanted = from.znodes().get(Tree.TOP);
        Znode top = to.znodes().get(Tree.TOP);
        if (wanted != null
                && top != null
                && (top.version() > wanted.version() || top.childrenCreated() > wanted.childrenCreated())
                && !findings.hasObstacles()) {
            findings.warning(
                    "The target's / cannot be created again, so its version or its next sequential number stays higher than the source's.");
        }
        findings.print(out, false);
        if (findings.hasObstacles()) {
            throw Failure.of(
                    "The trees are NOT equal. Do not start the programs on the target. Repeat the copy with --final.");
        }
    }

    private String znodes() {
        return Progress.number(from.znodes().size()) + " znodes";
    }

    private static String counts(Plan plan, String changes, String deletes) {
        return Progress.number(plan.creations()) + " znodes, " + changes + " "
                + Progress.number(plan.changes().size() - plan.creations()) + " and " + deletes + " "
                + Progress.number(plan.deletions().size());
    }
}
