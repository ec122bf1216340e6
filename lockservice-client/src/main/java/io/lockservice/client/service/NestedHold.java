package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.HoldState;
import io.lockservice.client.protocol.Checked;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A view of longer-lived holds, its <i>parts</i>, which a reentrant call or a call in a database transaction returns. The view is lost as
 * soon as any part is lost. Closing the view releases only the locks that a reentrant {@code lockAll} has acquired for it.
 */
final class NestedHold implements Hold {
    private static final List<HoldState> WORST_FIRST =
            List.of(HoldState.LOST, HoldState.RELEASED, HoldState.STOPPING, HoldState.HELD);

    private final List<ClientHold> parts;
    private final @Nullable ClientHold acquired;
    private final String name;
    private final Runnable onClose;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private NestedHold(List<ClientHold> parts, @Nullable ClientHold acquired, String name, Runnable onClose) {
        this.parts = parts;
        this.acquired = acquired;
        this.name = name;
        this.onClose = onClose;
    }

    /** Returns a view of holds that other code closes. */
    static NestedHold of(List<ClientHold> parts, String name, Runnable onClose) {
        return new NestedHold(parts, null, name, onClose);
    }

    /** Returns a view that also closes its last part, which was acquired for it. */
    static NestedHold closingLast(List<ClientHold> parts, String name) {
        return new NestedHold(parts, parts.getLast(), name, parts.getLast()::close);
    }

    /** Returns the hold that a call with this result has acquired from the cell, or null if it has acquired none. */
    static @Nullable ClientHold acquiredFor(@Nullable Object result) {
        return switch (result) {
            case ClientHold hold -> hold;
            case NestedHold nested -> nested.acquired;
            case null, default -> null;
        };
    }

    List<ClientHold> parts() {
        return parts;
    }

    /** Returns the part that was granted last. It provides the token and the sequencer, because its token is the largest. */
    ClientHold newest() {
        return Collections.max(parts, Comparator.comparingLong(ClientHold::token));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return newest().token();
    }

    @Override
    public String sequencer() {
        return parts.size() > 1 && parts.stream().anyMatch(ClientHold::hasEndedLock)
                ? newest().invalidSequencer()
                : newest().sequencer();
    }

    @Override
    public boolean isHeld() {
        return !isClosed.get() && parts.stream().allMatch(ClientHold::isHeld);
    }

    @Override
    public HoldState state() {
        HoldState state = Collections.min(
                parts.stream().map(ClientHold::state).toList(), Comparator.comparingInt(WORST_FIRST::indexOf));
        return isClosed.get() && state != HoldState.LOST ? HoldState.RELEASED : state;
    }

    @Override
    public Duration remaining() {
        return isClosed.get()
                ? Duration.ZERO
                : Collections.min(parts.stream().map(ClientHold::remaining).toList());
    }

    @Override
    public boolean waitLost(Duration timeout) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        List<Runnable> removals =
                parts.stream().map(part -> part.addWaiter(ended)).toList();
        try {
            if (isHeld()) {
                var _ = ended.await(Checked.wait(timeout).toNanos(), TimeUnit.NANOSECONDS);
            }
        } finally {
            removals.forEach(Runnable::run);
        }
        return !isHeld();
    }

    @Override
    public void waitLost() throws InterruptedException {
        waitLost(Duration.ofSeconds(Long.MAX_VALUE));
    }

    @Override
    public void onLost(Runnable listener) {
        AtomicBoolean isCalled = new AtomicBoolean();
        parts.forEach(part -> part.onLost(() -> {
            if (!isCalled.getAndSet(true)) {
                listener.run();
            }
        }));
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            ClientHold failed = parts.stream()
                    .filter(part -> part.failure() != null)
                    .findFirst()
                    .orElse(null);
            String failure = failed == null ? null : failed.failure();
            onClose.run();
            if (failed != null) {
                failed.throwIfFailed(failure);
            }
        }
    }
}
