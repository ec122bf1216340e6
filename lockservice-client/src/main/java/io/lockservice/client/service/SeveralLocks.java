package io.lockservice.client.service;

import io.lockservice.client.Session;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLocks;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockWait;
import io.lockservice.client.lock.MultiLockRequest;
import io.lockservice.client.lock.PendingLock;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lets a {@link LockWait} wait for several locks. The last one stands for all, because its token is the newest. Confined to the loop. */
final class SeveralLocks {
    private final List<String> names;
    private final LockOptions options;
    private @Nullable HeldLocks newest;
    private @Nullable HeldLocks taken;

    SeveralLocks(List<String> names, LockOptions options) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("name at least one lock");
        }
        names.forEach(each -> Checked.nodeName("a lock", each));
        this.names = names;
        this.options = options;
    }

    LockWait.Wanted wanted() {
        return new LockWait.Wanted(names.get(0), this::request, Lease::stopMarginMs, null);
    }

    /** All locks of the grant that the wait has accepted. From now on the caller releases them. */
    HeldLocks take() {
        taken = Objects.requireNonNull(newest);
        return taken;
    }

    private PendingLock request(Session session, @Nullable Duration left) {
        MultiLockRequest request = MultiLockRequest.start(
                DistributedLock.of(session), names, left == null ? options : options.waitAtMost(left));
        request.held().onSuccess(last -> {
            HeldLocks locks = request.locks();
            newest = locks;
            // The wait releases a grant that is of no use.
            last.atEnd(() -> {
                if (!locks.equals(taken)) {
                    locks.release();
                }
            });
        });
        return request;
    }
}
