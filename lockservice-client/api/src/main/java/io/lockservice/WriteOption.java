package io.lockservice;

import io.lockservice.spi.Options;
import java.util.Objects;

/** An option for a write or a deletion. Create options with the static factory methods. */
public interface WriteOption {
    /** Writes or deletes only if the file still has this {@linkplain CellFile#version version}: compare and swap. */
    static WriteOption ifVersion(String version) {
        return new Options.IfVersion(version);
    }

    /** Writes only if the file does not exist. Not for a deletion. */
    static WriteOption ifMissing() {
        return new Options.IfMissing();
    }

    /**
     * Writes or deletes only while this lock is held. Otherwise the call throws {@link LockLostException}.
     *
     * <p>The cell checks one fence for each write. A call with two different fences throws {@link IllegalArgumentException}.
     */
    static WriteOption fencedBy(Hold hold) {
        return new Options.FencedByHold(Objects.requireNonNull(hold));
    }

    /**
     * Writes or deletes only while the hold with this {@linkplain Hold#sequencer sequencer} lasts. Use it to write on behalf of another
     * program, which holds the lock and has sent you the sequencer.
     */
    static WriteOption fencedBy(String sequencer) {
        return new Options.FencedBy(sequencer);
    }

    /**
     * Creates a file that the cell deletes when this client is closed or its lease expires. The write fails if the file already exists, so
     * omit this option when you update the file. It is not valid for {@link LockService#delete}.
     *
     * <p>If the lease expires, the client neither tells you that the file is gone nor recreates it. For an entry that is restored
     * automatically, {@linkplain LockService#register register} a service instance instead.
     */
    static WriteOption ephemeral() {
        return new Options.Ephemeral();
    }

    /**
     * Marks a call as a retry of the one that threw {@code failure}. If the cell executed the original call, it returns the original
     * result; otherwise it executes the call now.
     *
     * <p>Retry within 9 minutes of the first attempt, on the same client, and leave all other arguments unchanged.
     */
    static WriteOption repeating(UnknownOutcomeException failure) {
        return new Options.Repeating(failure);
    }
}
