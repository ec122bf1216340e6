package io.lockservice.server.registry;

import io.lockservice.server.registry.InstanceFiles.Registration;
import io.lockservice.server.registry.InstanceFiles.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of one verdict about an instance.
 *
 * @param timeMs in milliseconds since 1970
 * @param status what the source says from then on; null if the instance, its drain or its check is gone
 * @param reason for people; may be empty
 */
public record StatusChange(
        long timeMs, Source source, @Nullable Status status, String reason) implements RecentEntries.Entry {
    /** What has changed. */
    public enum Source {
        /** The instance has come or gone. The status is the one with which callers first see it. */
        REGISTRATION,
        DRAIN,
        PROGRAM,
        CHECK;

        /** The name in JSON and in the log. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The changes from one state of an instance's files to the next. {@code departure} is set if the instance has left. */
    static List<StatusChange> between(
            InstanceFiles before, InstanceFiles now, @Nullable Departure departure, long timeMs) {
        List<StatusChange> changes = new ArrayList<>(1);
        Registration was = before.registration();
        Registration is = now.registration();
        Registered shown = now.shown("");
        if (departure != null) {
            changes.add(new StatusChange(timeMs, Source.REGISTRATION, null, departure.reason()));
        } else if (is != null && shown != null && (was == null || was.node() != is.node())) {
            changes.add(of(timeMs, Source.REGISTRATION, shown.health()));
        } else if (was != null && is != null) {
            if (!was.instance().health().equals(is.instance().health())) {
                changes.add(of(timeMs, Source.PROGRAM, is.instance().health()));
            }
            Health checked = healthOf(now.checkVerdict());
            if (!Objects.equals(healthOf(before.checkVerdict()), checked)) {
                changes.add(
                        checked == null
                                ? new StatusChange(timeMs, Source.CHECK, null, "removed")
                                : of(timeMs, Source.CHECK, checked));
            }
        }
        Drain drain = now.drain();
        if (!Objects.equals(before.drain(), drain)) {
            changes.add(
                    drain == null
                            ? new StatusChange(timeMs, Source.DRAIN, null, "undone")
                            : of(timeMs, Source.DRAIN, drain.health()));
        }
        return changes;
    }

    @Override
    public long bytes() {
        return 90 + 2L * reason.length();
    }

    private static @Nullable Health healthOf(@Nullable Result result) {
        if (result == null) {
            return null;
        }
        return result.skipped() == null
                ? result.health()
                : new Health(result.health().status(), "not checked any more: " + result.skipped());
    }

    private static StatusChange of(long timeMs, Source source, Health health) {
        return new StatusChange(timeMs, source, health.status(), Health.shortened(health.reason()));
    }
}
