package io.lockservice;

import io.lockservice.spi.Options;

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

    /** Writes or deletes only while this lock is held. Otherwise the call throws {@link LockLostException}. */
    static WriteOption fencedBy(Hold hold) {
        return fencedBy(hold.sequencer());
    }

    /**
     * Writes or deletes only while the hold with this {@linkplain Hold#sequencer sequencer} lasts. Use it to write on behalf of another
     * program, which holds the lock and has sent you the sequencer.
     */
    static WriteOption fencedBy(String sequencer) {
        return new Options.FencedBy(sequencer);
    }

    /**
     * Creates a file that the cell deletes when this client is closed, or its lease ends. The file must not exist yet, so leave this option
     * out of later writes. If the lease expires, the client neither tells you that the file is gone nor recreates it. For an entry that is
     * restored automatically, {@linkplain LockService#register register} a service instance instead. This option is not valid for
     * {@link LockService#delete}.
     */
    static WriteOption ephemeral() {
        return new Options.Ephemeral();
    }

    /**
     * Repeats the call that threw {@code failure}, with the same client and the same other arguments. The cell returns the first result,
     * or executes the call if it never arrived. This works for 9 minutes after the first attempt.
     */
    static WriteOption repeating(UnknownOutcomeException failure) {
        return new Options.Repeating(failure);
    }
}
