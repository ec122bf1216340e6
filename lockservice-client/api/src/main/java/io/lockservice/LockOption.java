package io.lockservice;

import io.lockservice.spi.Options;
import java.time.Duration;

/** An option of a lock or an election. The static methods make them. */
public interface LockOption {
    /**
     * Shares the lock with other shared holders, such as readers. A later reader does not overtake a writer in the cell's queue. Not for elections.
     */
    static LockOption shared() {
        return new Options.Shared();
    }

    /** Attaches a note of up to 256 characters to the hold, such as the leader's address. Programs that ask for the holder see the note. */
    static LockOption note(String text) {
        return new Options.Note(text);
    }

    /**
     * Keeps the lock from others for {@code delay}, at most a minute, after this holder's lease has ended. Use it for resources that cannot
     * check tokens.
     */
    static LockOption lockDelay(Duration delay) {
        return new Options.LockDelay(delay);
    }
}
