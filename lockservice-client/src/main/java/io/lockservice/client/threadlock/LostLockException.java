package io.lockservice.client.threadlock;

/**
 * The lock was lost before this thread used or unlocked it. Another thread or program may have held it in the meantime. This
 * thread no longer holds the lock, and may lock it again.
 */
public final class LostLockException extends IllegalMonitorStateException {
    private static final long serialVersionUID = 1L;

    LostLockException(String name) {
        super("the lock " + name
                + " was lost while it was held: its session expired or was closed, or an operator released it");
    }
}
