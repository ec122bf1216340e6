package io.lockservice.client.cli.lock;

import io.lockservice.client.Session;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.coordination.PermitOptions;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What a program runs under: a lock, or a permit of a semaphore. */
interface Wanted {
    /** {@code waitTime} is null for no limit. */
    Future<HeldLock> acquire(Session session, @Nullable Duration waitTime);

    static Wanted lock(String name, LockOptions how) {
        return (session, waitTime) ->
                DistributedLock.of(session).acquireAsync(name, waitTime == null ? how : how.waitAtMost(waitTime));
    }

    static Wanted permit(String name, int permits, LockOptions how) {
        try {
            Checked.nodeName("a semaphore", name);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.of(wrong);
        }
        return (session, waitTime) -> DistributedSemaphore.of(session, name, permits)
                .acquireAsync(new PermitOptions(waitTime, how.note(), how.lockDelayMs()));
    }
}
