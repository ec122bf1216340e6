package io.lockservice.client.coordination;

import io.lockservice.api.Request;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.protocol.Checked;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for acquiring a permit.
 *
 * @param waitTime maximum wait; null to wait as long as the session lives; zero or less to fail if no
 *     permit is free
 * @param note shown to everybody who lists the holders
 * @param lockDelayMs how long nobody can take the permit after this session expired while holding it, 0 to 60,000
 */
public record PermitOptions(@Nullable Duration waitTime, String note, long lockDelayMs) {
    private static final PermitOptions DEFAULTS = new PermitOptions(null, "", 0);

    /** Checks the values. */
    public PermitOptions {
        waitTime = waitTime == null ? null : Checked.wait(waitTime);
        Checked.text("a note", note, Request.Acquire.MAX_NOTE_CHARS);
        Checked.lockDelayMs(lockDelayMs);
    }

    /** Returns the default options: wait as long as the session lives, with no note and no lock-delay. */
    public static PermitOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with this maximum wait. */
    public PermitOptions waitAtMost(Duration value) {
        return new PermitOptions(value, note, lockDelayMs);
    }

    /** Returns a copy with a note for everybody who lists the holders. */
    public PermitOptions withNote(String value) {
        return new PermitOptions(waitTime, value, lockDelayMs);
    }

    /** Returns a copy with this lock-delay. */
    public PermitOptions withLockDelayMs(long value) {
        return new PermitOptions(waitTime, note, value);
    }

    LockOptions toLockOptions() {
        return LockOptions.exclusive()
                .withNote(note)
                .withLockDelayMs(lockDelayMs)
                .withOwnActor();
    }
}
