package io.lockservice.server.checks;

import io.lockservice.api.Condition;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Request.Guard;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.InstanceFiles;
import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.Status;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts the outcomes of one instance's checks, and decides what the leader writes. Not thread-safe. */
final class CheckState {
    private final Name name;
    private InstanceFiles files = InstanceFiles.NONE;
    private ProbeResult last = ProbeResult.PASSED;

    /** How many outcomes in a row were of the kind of {@link #last}. */
    private int streak;

    /** Since when this replica has known the instance as down and not drained. Followers count too, for when they lead. */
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

    /** Takes the files as they are now. Returns whether the target of the check is another one. */
    boolean update(InstanceFiles now, long nowNanos) {
        boolean isOther = !Objects.equals(files.target(), now.target());
        if (isOther || !isDown()) {
            downSinceNanos = nowNanos;
        }
        if (isOther) {
            forgetOutcomes();
        }
        files = now;
        return isOther;
    }

    private boolean isDown() {
        Health checked = files.checked();
        return checked != null && !checked.isUp() && files.drain() == null;
    }

    /** A new leader begins with the stored status and no outcomes. So a change of leader alone changes no status. */
    void forgetOutcomes() {
        streak = 0;
    }

    void count(ProbeResult outcome) {
        if (outcome.kind() != ProbeResult.Kind.UNREACHED) {
            streak = outcome.kind() == last.kind() ? Math.min(streak, Integer.MAX_VALUE - 1) + 1 : 1;
            last = outcome;
        }
    }

    /** What is to be written, or null for nothing. The write has no effect once another leader has followed that of {@code epoch}. */
    Request.@Nullable Transaction write(long epoch, long nowNanos) {
        Registration registration = files.registration();
        HealthCheck check = files.check();
        String target = files.target();
        if (registration == null || check == null || target == null) {
            return files.result() == null ? null : guarded(epoch, new Guard.Exists(mark(), true), delete(mark()));
        }
        Health verdict = verdict(check);
        Health stored = files.checked();
        if (verdict == null) {
            return null;
        } else if (stored == null || stored.status() != verdict.status()) {
            InstanceFiles.Result result = new InstanceFiles.Result(verdict, target);
            return guarded(
                    epoch,
                    new Guard.Version(name, registration.node(), null),
                    new Request.WriteFile(mark(), result.toContent(), Condition.NONE, false, false));
        }
        boolean isOverdue =
                nowNanos - downSinceNanos >= TimeUnit.MILLISECONDS.toNanos(check.get(Amount.REMOVE_AFTER_MS));
        return isDown() && isOverdue && registration.session() == null
                ? guarded(epoch, new Guard.Version(name, registration.node(), registration.generation()), delete(name))
                : null;
    }

    /** Null while the outcomes decide nothing. A new instance is down anyway, so its first failure already gives the reason. */
    private @Nullable Health verdict(HealthCheck check) {
        if (last.kind() == ProbeResult.Kind.PASSED) {
            return streak >= check.get(Amount.PASSES) ? Health.UP : null;
        }
        long needed = files.checked() == null ? 1 : check.get(Amount.FAILURES);
        return streak >= needed ? new Health(Status.DOWN, last.reason()) : null;
    }

    private Name mark() {
        return InstanceMark.CHECK.beside(name);
    }

    private static Request delete(Name node) {
        return new Request.DeleteNode(node, false, Condition.NONE);
    }

    private static Request.Transaction guarded(long epoch, Guard guard, Request write) {
        return new Request.Transaction(List.of(new Guard.Epoch(epoch), guard), List.of(write), List.of());
    }
}
