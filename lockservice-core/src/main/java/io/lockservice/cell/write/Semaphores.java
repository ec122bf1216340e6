package io.lockservice.cell.write;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.request.NameRange;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a lock and a semaphore with the same name from being in use together, because they would not exclude each other.
 *
 * <p>Clients build the semaphore {@code S} from other nodes. The file {@code S/permits} contains the number of permits, each lock in
 * {@code S/slots} is a permit, and requests wait for the lock {@code S/queue}.
 */
final class Semaphores {
    private static final String PERMITS = "permits";
    private static final String SLOTS = "slots";
    private static final String QUEUE = "queue";
    private static final int MAX_DIGITS = 4;

    private final Namespace namespace;

    Semaphores(Namespace namespace) {
        this.namespace = namespace;
    }

    /** Why a session may not start to hold or wait for the lock {@code name}; null if it may. */
    @Nullable
    Problem conflict(Name name) {
        Node node = namespace.find(name);
        if (node != null && isSemaphore(node) && hasUsers(name)) {
            return new Problem(
                    ProblemCode.PERMITS_DIFFER,
                    "'" + name
                            + "' is in use as a semaphore; acquire one of its permits, or use another name for the lock");
        }
        Node above = semaphoreOf(name);
        if (above != null && above.lock().isInUse() && isSemaphore(above)) {
            return new Problem(
                    ProblemCode.PERMITS_DIFFER,
                    "'" + above.name()
                            + "' is in use as a lock; acquire that lock, or use another name for the semaphore");
        }
        return null;
    }

    /** The node of the semaphore whose permit or queue would have this name; null if there is no such node. */
    private @Nullable Node semaphoreOf(Name name) {
        Name parent = namespace.parentOf(name);
        if (parent == null) {
            return null;
        }
        Name semaphore = name.hasLeaf(QUEUE) ? parent : parent.hasLeaf(SLOTS) ? parent.parent() : null;
        return semaphore == null ? null : namespace.find(semaphore);
    }

    private boolean isSemaphore(Node node) {
        Node permits = node.childCount() == 0 ? null : namespace.find(below(node.name(), PERMITS));
        int length = permits == null ? 0 : permits.content().length();
        if (permits == null || length == 0 || length > MAX_DIGITS) {
            return false;
        }
        for (byte each : permits.content().bytes()) {
            if (each < '0' || each > '9') {
                return false;
            }
        }
        return true;
    }

    private boolean hasUsers(Name semaphore) {
        return namespace.hasLockBelow(below(semaphore, SLOTS))
                || namespace.hasLockIn(NameRange.below(below(semaphore, QUEUE)));
    }

    /** Does not check the limits of names, because the result is only looked up. */
    private static Name below(Name directory, String leaf) {
        return new Name(directory.path() + "/" + leaf);
    }
}
