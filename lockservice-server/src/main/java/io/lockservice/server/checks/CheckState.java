package io.lockservice.server.checks;

import io.lockservice.api.Condition;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Request.Guard;
import io.lockservice.replica.Message.Finding;
import io.lockservice.server.checks.Lookups.Host;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.InstanceFiles.Result;
import io.lockservice.server.registry.Status;
import io.lockservice.share.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts the outcomes of one instance's checks, and decides what the leader writes. Not thread-safe. */
final class CheckState {
    /** After so many attempts in a row that could not run, the result says so. */
    private static final int SKIPS = 3;

    /** The longest pause between those attempts. */
    private static final long RETRY_SKIPPED_MS = 1_000;

    /** The pause before the leader tries again to delete a mark that no check uses. */
    private static final long RETRY_DELETION_MS = 60_000;

    // The time towards the removal is written after each tenth of it, within these bounds. Each write wakes the
    // service's watchers.
    private static final long SHORTEST_NOTE_MS = 5_000;
    private static final long LONGEST_NOTE_MS = 3_600_000;

    private final Name name;
    private InstanceFiles files = InstanceFiles.NONE;
    private Host host = new Host("");
    private ProbeResult last = ProbeResult.PASSED;

    /** How many outcomes in a row were equal to {@link #last}. */
    private long same;

    // These count outcomes in a row too. A skipped attempt does not interrupt the first two.
    private long passes;
    private long failures;
    private long skips;

    /** Since when the instance is down and not drained. Followers count too, for when they lead. A restart goes on from the result. */
    private long downSinceNanos;

    CheckState(Name name) {
        this.name = name;
    }

    Name name() {
        return name;
    }

    InstanceFiles files() {
        return files;
    }

    Host host() {
        return host;
    }

    /** Whose share the checks of this instance take. */
    Tenant tenant() {
        Registration registration = files.registration();
        return registration == null || registration.creator().isEmpty()
                ? new Tenant(
                        Tenant.Kind.SERVICE,
                        Objects.requireNonNull(name.parent()).path())
                : new Tenant(Tenant.Kind.OWNER, registration.creator());
    }

    /** From the start of one attempt to the next. */
    long intervalNanos() {
        HealthCheck check = files.check();
        long intervalMs = check == null ? RETRY_DELETION_MS : check.get(Amount.INTERVAL_MS);
        boolean isInDoubt = check != null && skips > 0 && skips < SKIPS;
        return TimeUnit.MILLISECONDS.toNanos(isInDoubt ? Math.min(intervalMs, RETRY_SKIPPED_MS) : intervalMs);
    }

    /** Takes the files as they are now. Returns whether the check has changed. */
    boolean update(InstanceFiles now, long nowNanos) {
        boolean hasChanged = !checksAs(now);
        boolean isOther = !Objects.equals(files.target(), now.target());
        if (isOther || !isDown()) {
            downSinceNanos = nowNanos;
        }
        long notedBeforeMs = notedDownMs();
        files = now;
        if (notedDownMs() != notedBeforeMs) {
            downSinceNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(notedDownMs());
        }
        if (isOther) {
            forgetOutcomes();
        }
        return hasChanged;
    }

    private long notedDownMs() {
        Result stored = files.currentResult();
        return stored == null ? 0 : stored.downMs();
    }

    /** Whether {@code other} has the same check, with the same target and headers. */
    boolean checksAs(InstanceFiles other) {
        return Objects.equals(files.target(), other.target())
                && Objects.equals(files.check(), other.check())
                && Objects.equals(files.checkHeaders(), other.checkHeaders());
    }

    private boolean isDown() {
        Result stored = files.currentResult();
        Health checked = files.checked();
        return stored != null
                && stored.skipped() == null
                && checked != null
                && !checked.isUp()
                && files.drain() == null;
    }

    /**
     * A new leader begins with the stored status and no outcomes. So a change of leader alone changes no status. It also forgets the
     * addresses of the host, which may be from long ago.
     */
    void forgetOutcomes() {
        same = 0;
        passes = 0;
        failures = 0;
        skips = 0;
        Registration registration = files.registration();
        host = new Host(registration == null ? "" : registration.instance().address());
    }

    /** Takes an outcome that has passed or failed. Any other one counts as skipped. */
    void count(ProbeResult outcome) {
        same = outcome.equals(last) ? same + 1 : 1;
        last = outcome;
        skips = outcome.isReply() ? 0 : skips + 1;
        if (outcome.isReply()) {
            passes = outcome.finding() == Finding.PASSED ? passes + 1 : 0;
            failures = outcome.finding() == Finding.FAILED ? failures + 1 : 0;
        }
    }

    /** What is to be written, or null for nothing. The write has no effect once another leader has followed that of {@code epoch}. */
    Request.@Nullable Transaction write(long epoch, long nowNanos) {
        Registration registration = files.registration();
        HealthCheck check = files.check();
        Result stored = files.checkVerdict();
        if (registration == null || check == null || stored == null) {
            return withoutUnusedMarks(epoch);
        }
        boolean isOverdue =
                nowNanos - downSinceNanos >= TimeUnit.MILLISECONDS.toNanos(check.get(Amount.REMOVE_AFTER_MS));
        boolean keepsFailing = skips == 0 && failures >= check.get(Amount.FAILURES);
        if (isDown() && isOverdue && keepsFailing && registration.session() == null) {
            return guarded(epoch, isUnchanged(), delete(name));
        }
        Health health = skips == 0 ? verdict(check, stored.health()) : stored.health();
        String skipped = skipped(stored.skipped());
        boolean counts = isDown() && !health.isUp() && skipped == null && registration.session() == null;
        long downMs = counts ? TimeUnit.NANOSECONDS.toMillis(nowNanos - downSinceNanos) : 0;
        long noteEveryMs = Math.clamp(check.get(Amount.REMOVE_AFTER_MS) / 10, SHORTEST_NOTE_MS, LONGEST_NOTE_MS);
        boolean isNoted = downMs >= stored.downMs() && downMs - stored.downMs() < noteEveryMs;
        if (isNoted && health.equals(stored.health()) && Objects.equals(skipped, stored.skipped())) {
            return withoutUnusedMarks(epoch);
        }
        boolean isAsBefore = files.checked() == null
                ? health.equals(stored.health())
                : health.isUp() == stored.health().isUp();
        long sinceMs = isAsBefore ? stored.sinceMs() : 0;
        Result result = new Result(health, Objects.requireNonNull(files.target()), sinceMs, skipped, 0, downMs);
        return guarded(
                epoch,
                new Guard.Version(name, registration.node(), null),
                new Request.WriteFile(
                        InstanceMark.CHECK.beside(name), result.toContent(), Condition.NONE, false, false));
    }

    /** A new instance is down anyway, so its first failure already gives the reason. A later reason has to last, or each one would be a write. */
    private Health verdict(HealthCheck check, Health stored) {
        long inARow = stored.isUp() ? failures : same;
        if (failures > 0 && (files.checked() == null || inARow >= check.get(Amount.FAILURES))) {
            return new Health(Status.DOWN, last.reason());
        }
        return passes >= check.get(Amount.PASSES) ? Health.UP : stored;
    }

    private @Nullable String skipped(@Nullable String stored) {
        if (skips == 0) {
            return same == 0 ? stored : null;
        }
        return (stored == null ? skips : same) >= SKIPS ? last.reason() : stored;
    }

    private Request.@Nullable Transaction withoutUnusedMarks(long epoch) {
        List<Guard> guards = new ArrayList<>(List.of(new Guard.Epoch(epoch)));
        List<Name> unused = new ArrayList<>();
        if (files.result() != null && files.check() == null) {
            unused.add(InstanceMark.CHECK.beside(name));
        }
        if (files.hasOrphanedHeaders()) {
            unused.add(InstanceMark.HEADERS.beside(name));
            guards.add(isUnchanged());
        }
        unused.forEach(mark -> guards.add(new Guard.Exists(mark, true)));
        return unused.isEmpty()
                ? null
                : new Request.Transaction(
                        guards, unused.stream().map(CheckState::delete).toList(), List.of());
    }

    private Guard isUnchanged() {
        Registration registration = files.registration();
        return registration == null
                ? new Guard.Exists(name, false)
                : new Guard.Version(name, registration.node(), registration.generation());
    }

    private static Request delete(Name node) {
        return new Request.DeleteNode(node, false, Condition.NONE);
    }

    private static Request.Transaction guarded(long epoch, Guard guard, Request write) {
        return new Request.Transaction(List.of(new Guard.Epoch(epoch), guard), List.of(write), List.of());
    }
}
