package io.lockservice.programs;

import java.io.IOException;
import java.nio.file.Path;

/** Servers for ZooKeeper's clients: a cell, or ZooKeeper itself. */
interface Ensemble extends AutoCloseable {
    /** How clients can log in. */
    enum Security {
        NONE,
        /** With the passwords of {@link Credentials}. The user {@code admin} is the superuser. */
        SASL,
        /** With the certificates of {@link Credentials}. A second port takes clients without TLS. */
        TLS
    }

    /** A cell. With {@code -Densemble=zookeeper} it is ZooKeeper, which shows whether a failure is the cell's or the test's. */
    static Ensemble underTest(Path directory, Security security) throws IOException {
        return "zookeeper".equals(System.getProperty("ensemble"))
                ? new RealZooKeeper(directory, "stand-in", security)
                : new CellEnsemble(directory, security);
    }

    /** Starts the servers, and waits until they serve. */
    void start() throws IOException, InterruptedException;

    /** For clients with TLS, if the ensemble has it. */
    String connectString();

    /** For clients without TLS. */
    String plainConnectString();

    /** Kills the servers. */
    @Override
    void close();
}
