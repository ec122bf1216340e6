package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.until;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A program in one language, with a line of its own to the cell. */
final class Actor implements AutoCloseable {
    private static final AtomicInteger ACTORS = new AtomicInteger();

    final Balancer line;
    final Driver driver;

    private final String top = "/ls/local/actor-" + ACTORS.incrementAndGet();
    private final OperatedCell cell;
    private final Path directory;

    /** What the actors of a test share. */
    record Stage(OperatedCell cell, Path directory, Duration lease, Duration timeout) {}

    Actor(Language language, List<String> command, Stage stage) throws IOException {
        cell = stage.cell();
        directory = stage.directory();
        line = new Balancer(cell.url());
        driver = new Driver(
                language,
                command,
                new Driver.Settings(stage.lease(), stage.timeout(), Map.of("LOCKSERVICE_CELL", line.url())));
    }

    /** Whether all parts share one client. With lockctl, each is a process of its own. */
    boolean isLibrary() {
        return driver.language != Language.LOCKCTL;
    }

    /** Returns a name that no other actor uses. */
    String name(String leaf) {
        return top + "/" + leaf;
    }

    Part hold(String name, String waitMs) throws IOException {
        return Part.start(driver, directory, "hold", name, waitMs);
    }

    Part stand(String name, boolean retries) throws IOException {
        return Part.start(driver, directory, "stand", name, retries ? "retry" : "");
    }

    /** Returns a part that holds its lock. On a slow machine, a new client may not reach the cell within a short timeout. */
    Part holder(String leaf) {
        Part holder = until(
                "the client reaches the cell",
                () -> {
                    Part part = hold(name(leaf), "");
                    until(
                            "the wait ends",
                            () -> part.token() > 0 || part.result().isPresent());
                    return part;
                },
                part -> !part.result().equals(Optional.of("error unavailable")));
        holder.awaitWorkAfter(0);
        return holder;
    }

    Part leader(String leaf, boolean retries) throws IOException {
        Part leader = stand(name(leaf), retries);
        leader.awaitWorkAfter(0);
        return leader;
    }

    /** Begins an outage in which each connection breaks. */
    void cut() {
        line.leadTo();
    }

    void heal() {
        line.leadTo(cell.url());
    }

    @Override
    public void close() {
        driver.close();
        line.close();
    }
}
