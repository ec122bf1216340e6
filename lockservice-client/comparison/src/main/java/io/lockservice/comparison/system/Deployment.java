package io.lockservice.comparison.system;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

/** One of the compared systems on this machine: how its servers are started, and how programs reach them. Servers count from 1. */
public interface Deployment {
    /** How many servers there are. */
    int servers();

    /** The command that starts a server. Its files are in {@code directory}, which exists. */
    ProcessBuilder command(int server, Path directory) throws IOException;

    /** Whether a server answers clients, so that it has what the others have. */
    boolean isReady(int server);

    /** Whether a server leads the others. */
    boolean isLeader(int server);

    /** Whether all servers have what the leader has, so that any minority of them may fail. */
    default boolean isComplete() {
        return IntStream.rangeClosed(1, servers()).allMatch(this::isReady);
    }

    /** The memory that a server needs for its data and clients now. */
    long memoryBytes(ProcessHandle server) throws IOException;

    /** Whether {@link #memoryBytes} leaves out garbage. If not, the difference between two of its results says nothing. */
    default boolean isMemoryExact() {
        return true;
    }

    /** Connects a client. Clients with different numbers prefer different servers, if the system leaves the choice to them. */
    Client connect(int number) throws Exception;

    /** Opens many sessions, over as few connections as the system allows. */
    SessionGroup openSessions(int count, Duration lease) throws Exception;
}
