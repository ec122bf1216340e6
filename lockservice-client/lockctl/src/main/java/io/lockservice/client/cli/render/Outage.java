package io.lockservice.client.cli.render;

import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.watch.OutageListener;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Knows why the copy of a node may be outdated. The client's loop tells it, and any thread may ask. */
class Outage implements OutageListener {
    private final String name;
    private volatile @Nullable String trouble;
    private int failures;

    Outage(String name) {
        this.name = name;
    }

    @Override
    public void interrupted(Throwable failure) {
        // A single failure is usually a change of leader.
        if (++failures > 1 && (trouble == null || ExitStatus.of(failure) == ExitStatus.REFUSED)) {
            trouble = "keeping the last content of " + name + ": " + ExitStatus.message(failure);
        }
    }

    @Override
    public void resumed() {
        failures = 0;
        trouble = null;
    }

    void tell(Consumer<String> notes) {
        String why = trouble;
        if (why != null) {
            notes.accept(why);
        }
    }
}
