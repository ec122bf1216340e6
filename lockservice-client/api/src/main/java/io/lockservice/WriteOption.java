package io.lockservice;

import io.lockservice.spi.Options;
import java.util.Objects;

/** An option for a write or a deletion. Create options with the static factory methods. */
public interface WriteOption {
    /** Writes or deletes the file only if it still has this {@linkplain CellFile#version version} (compare-and-swap). */
    static WriteOption ifVersion(String version) {
        return new Options.IfVersion(version);
    }

    /** Writes the file only if it does not exist. This option is not valid for a deletion. */
    static WriteOption ifMissing() {
        return new Options.IfMissing();
    }

    /**
     * Writes or deletes the file only if the given lock is still held. Otherwise the call throws {@link LockLostException}.
     *
     * <p>A write can be fenced by only one hold or sequencer. A call that specifies two different ones throws
     * {@link IllegalArgumentException}.
     */
    static WriteOption fencedBy(Hold hold) {
        return new Options.FencedByHold(Objects.requireNonNull(hold));
    }

    /**
     * Writes or deletes the file only if the lock that this {@linkplain Hold#sequencer sequencer} identifies is still held. Use this option
     * to write on behalf of another process that holds the lock and has sent you its sequencer.
     */
    static WriteOption fencedBy(String sequencer) {
        return new Options.FencedBy(sequencer);
    }

    /**
     * Creates a file that the cell deletes when this client is closed or its lease expires. The write fails if the file already exists, so
     * omit this option when you update the file. This option is not valid for {@link LockService#delete}.
     *
     * <p>If the lease expires, the client does not notify you that the file was deleted, and does not recreate it. If you need an entry
     * that is recreated automatically, {@linkplain LockService#register register} a service instance instead.
     */
    static WriteOption ephemeral() {
        return new Options.Ephemeral();
    }

    /**
     * Marks a call as a retry of the call that threw {@code failure}. If the cell executed the original call, it returns the original
     * result. Otherwise it executes the call now.
     *
     * <p>Retry within 9 minutes of the first attempt, use the same client, and leave all other arguments unchanged.
     */
    static WriteOption repeating(UnknownOutcomeException failure) {
        return new Options.Repeating(failure);
    }
}
