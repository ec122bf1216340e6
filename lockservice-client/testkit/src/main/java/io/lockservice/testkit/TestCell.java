package io.lockservice.testkit;

import io.lockservice.LockService;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A cell for tests: real replicas in this JVM, each with its own ports and data. The test decides what fails; nothing fails by itself.
 *
 * <p>Each client reaches the cell through its own simulated network, which is named after the client.
 *
 * <ul>
 *   <li>Every method blocks until it has taken effect, or throws {@link IllegalStateException} after 30 s.
 *   <li>Use the cell from one thread at a time, and never from an event loop.
 *   <li>Do not implement this interface, because later releases may add methods.
 * </ul>
 */
public interface TestCell extends AutoCloseable {
    /**
     * The name of the simulated network through which the application under test reaches the {@linkplain #shared shared} cell. Pass it to
     * methods such as {@link #partition}.
     */
    String APPLICATION = "application";

    /** Starts a cell with three replicas. */
    static TestCell start() {
        return builder().start();
    }

    /** Returns a builder for a cell with other settings. */
    static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the cell that all tests in this JVM share, starting it on first use.
     *
     * <p>The first call copies the cell's connection settings, {@code properties(APPLICATION)}, into the system properties. From then on,
     * {@code LockService.connect()} and the Spring Boot starter use this cell, regardless of environment variables and configuration files.
     *
     * <p>Do not close the cell. It must run until the JVM exits, because frameworks reuse a running application across test classes.
     */
    static TestCell shared() {
        return SharedCell.get();
    }

    /**
     * Returns the client with this name. Creates it at the first call, and again after you have closed it. It has a lease of 12 s, and is
     * closed with the cell.
     */
    LockService client(String name);

    /** Same as {@link #client(String)}, with another lease. The lease is ignored if the client already exists. */
    LockService client(String name, Duration lease);

    /**
     * Returns connection properties, such as {@code lockservice.urls}, for a client that you create yourself. If you set them as system
     * properties, {@code LockService} and the Spring Boot starter pick them up.
     *
     * @param name the name of the simulated network through which the client connects. In a secured cell, it is also the client's principal
     */
    Map<String, String> properties(String name);

    /**
     * Returns the URLs of all replicas in the order of their ids, which start at 1. These URLs bypass the simulated networks, so injected
     * network faults do not affect them.
     */
    List<String> urls();

    /**
     * Drops all traffic between the client {@code name} and these replicas until {@link #heal}. Without ids, all replicas are affected.
     * Connections stay open but silent.
     */
    void partition(String name, int... replicas);

    /**
     * Delays the traffic between the client {@code name} and these replicas until {@link #heal}. Without ids, all replicas are affected.
     * The delay applies in each direction, and may be at most a minute.
     */
    void delay(String name, Duration delay, int... replicas);

    /**
     * Breaks the open connections between the client {@code name} and these replicas. Without ids, all replicas are affected. New
     * connections work.
     */
    void cut(String name, int... replicas);

    /** Ends the partitions and delays of the client {@code name}. */
    void heal(String name);

    /**
     * Freezes the client {@code name} until {@link #resume(String)} is called or {@code atMost} has elapsed. The client sends no keep-alives
     * and reports no losses, but the program's threads keep running. With {@link #APPLICATION}, this affects all clients of the
     * application under test, which must run in this JVM.
     */
    void pause(String name, Duration atMost);

    /** Resumes a paused client. */
    void resume(String name);

    /**
     * Ends the leases of the client {@code name} at once, so that it loses its locks and registrations. With {@link #APPLICATION}, this
     * affects all clients of the application under test, which must run in this JVM.
     */
    void expire(String name);

    /** Waits until a replica leads, and returns its id. */
    int leader();

    /** Kills the leader without transferring leadership, and returns the killed replica's id. Its connections break. */
    int killLeader();

    /** Stops the leader after it has transferred leadership to another replica. Returns the stopped replica's id. */
    int stopLeader();

    /** Freezes the leader for up to {@code atMost}, like a garbage collection pause. Returns the paused replica's id. */
    int pauseLeader(Duration atMost);

    /** Lets another replica lead, and returns its id. */
    int transferLeadership();

    /** Kills a replica, unless it is down. */
    void kill(int replica);

    /** Stops a replica in an orderly way, unless it is down. */
    void stop(int replica);

    /** Pauses a replica until {@link #repair} is called or {@code atMost} has elapsed. */
    void pause(int replica, Duration atMost);

    /** Starts a replica with its data. Stops it first if it is running. */
    void restart(int replica);

    /** Ends all faults, and waits until all replicas have caught up. */
    void repair();

    /** Closes all {@linkplain #client clients}, so that their names can be reused. The cell's files are kept. */
    void closeClients();

    /** Closes the clients and the cell, and deletes its data. */
    @Override
    void close();

    /** The settings of a cell. Not thread-safe. */
    final class Builder {
        private final Map<String, Long> settings = new HashMap<>();
        private int replicas = 3;
        private Duration leaderLease = Duration.ofSeconds(1);
        private boolean isSecured;

        private Builder() {}

        /** The number of replicas, 1 to 7; default 3. A cell with a single replica starts faster, but cannot fail over. */
        public Builder replicas(int value) {
            replicas = value;
            return this;
        }

        /** How soon another replica takes over from a dead leader: 100 ms to a minute, default 1 s as in production. */
        public Builder leaderLease(Duration value) {
            leaderLease = value;
            return this;
        }

        /**
         * Whether the cell uses TLS and requires client certificates; default false. In a secured cell, the client named {@code operator}
         * has all permissions. The ACL {@code default} lists {@code everybody}: to test your own grants, delete the file
         * {@code /ls/local/acl/default}.
         */
        public Builder secured(boolean value) {
            isSecured = value;
            return this;
        }

        /** Sets a numeric key of the cell's configuration, such as {@code files.maxContentBytes}. */
        public Builder setting(String key, long value) {
            settings.put(key, value);
            return this;
        }

        /** Starts the cell. Returns when it has a leader. */
        public TestCell start() {
            return start(false);
        }

        TestCell start(boolean lastsUntilExit) {
            return KitLoader.start(replicas, leaderLease, isSecured, Map.copyOf(settings), lastsUntilExit);
        }
    }
}
