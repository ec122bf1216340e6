package io.lockservice.client.service;

import io.lockservice.Hold;
import java.time.Duration;

/** What a reentrant call gets if its thread holds the lock already. Only the outer hold releases. */
record NestedHold(ClientHold outer) implements Hold {
    @Override
    public String name() {
        return outer.name();
    }

    @Override
    public long token() {
        return outer.token();
    }

    @Override
    public String sequencer() {
        return outer.sequencer();
    }

    @Override
    public boolean isHeld() {
        return outer.isHeld();
    }

    @Override
    public Duration remaining() {
        return outer.remaining();
    }

    @Override
    public boolean waitLost(Duration timeout) throws InterruptedException {
        return outer.waitLost(timeout);
    }

    @Override
    public void waitLost() throws InterruptedException {
        outer.waitLost();
    }

    @Override
    public void onLost(Runnable listener) {
        outer.onLost(listener);
    }

    @Override
    public void close() {
        outer.throwIfLost();
    }
}
