package io.lockservice.spi;

import io.lockservice.Hold;
import io.lockservice.InstanceOption;
import io.lockservice.LockOption;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.WriteOption;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The implementations of {@link LockOption}, {@link InstanceOption} and {@link WriteOption}, whose values the client reads. */
public final class Options {
    private Options() {}

    /** Requests a shared lock instead of an exclusive one. */
    public record Shared() implements LockOption {}

    /** Attaches a note to a held lock, which other clients can read. */
    public record Note(String text) implements LockOption {}

    public record LockDelay(Duration delay) implements LockOption {}

    public record RetryOnError() implements LockOption {}

    public record StopTimeout(Duration timeout) implements LockOption {}

    public record StopMargin(Duration margin) implements LockOption {}

    public record Weight(int weight) implements LockOption {}

    public record MaxHold(Duration limit) implements LockOption {}

    public record Permits(int count) implements LockOption {}

    public record Reentrant() implements LockOption {}

    /** Gives an instance of a service a tag while the candidate is the leader. */
    public record Advertise(String service, String instanceId, String tag) implements LockOption {
        /** The tag of a leader unless the application chooses another. */
        public static final String DEFAULT_TAG = "leader";
    }

    public record Down(String reason) implements InstanceOption {}

    public record Check(Map<String, Object> fields) implements InstanceOption {}

    public record IfVersion(String version) implements WriteOption {}

    public record IfMissing() implements WriteOption {}

    /** Allows a write only while the lock that {@code sequencer} identifies is held. */
    public record FencedBy(String sequencer) implements WriteOption {}

    /**
     * Allows a write only while the lock of {@code hold} is held. The client fetches the sequencer for each write, because the sequencer
     * can change.
     */
    public record FencedByHold(Hold hold) implements WriteOption {}

    /** {@code onLost} is null if the application has no listener. */
    public record Ephemeral(@Nullable Runnable onLost) implements WriteOption {}

    /** Retries the write that threw {@code failure}, without executing it twice. */
    public record Repeating(UnknownOutcomeException failure) implements WriteOption {}
}
