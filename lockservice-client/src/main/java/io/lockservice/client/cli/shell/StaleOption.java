package io.lockservice.client.cli.shell;

import io.lockservice.client.protocol.Paths;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The option of the commands that only read. {@link Shell} applies it to their requests. */
public final class StaleOption {
    public static final String NAME = "--stale";

    @Option(names = NAME, description = "reads what one replica has, which may be out of date; works without a leader")
    private boolean stale;

    public boolean isGiven() {
        return stale;
    }

    /** The path of a read, with the parameter if the user has asked for it and the route takes it. */
    public String on(String path) {
        boolean isTaken = Stream.of(
                        Paths.ACLS, Paths.CELL, Paths.FILES, Paths.LOCKS, Paths.NODES, Paths.SERVICES, Paths.SESSIONS)
                .anyMatch(path::startsWith);
        return stale && isTaken ? Paths.query(path, "consistency=stale") : path;
    }
}
