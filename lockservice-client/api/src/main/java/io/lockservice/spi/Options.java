package io.lockservice.spi;

import io.lockservice.LockOption;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.WriteOption;
import java.time.Duration;

/** The values of {@link LockOption} and {@link WriteOption}, for the client to read. */
public final class Options {
    private Options() {}

    public record Shared() implements LockOption {}

    public record Note(String text) implements LockOption {}

    public record LockDelay(Duration delay) implements LockOption {}

    public record IfVersion(String version) implements WriteOption {}

    public record IfMissing() implements WriteOption {}

    public record FencedBy(String sequencer) implements WriteOption {}

    public record Ephemeral() implements WriteOption {}

    public record Repeating(UnknownOutcomeException failure) implements WriteOption {}
}
