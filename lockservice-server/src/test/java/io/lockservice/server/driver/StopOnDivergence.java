package io.lockservice.server.driver;

import io.lockservice.log.Configuration;

/** Stops a replica whose state differs. */
public final class StopOnDivergence implements DivergenceHandler {
    @Override
    public boolean keepsRunning(Configuration cell, long slot, String reason) {
        return false;
    }

    @Override
    public void applied(long slot) {}

    @Override
    public boolean keepsLog() {
        return false;
    }

    @Override
    public String warning() {
        return "";
    }
}
