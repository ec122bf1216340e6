package io.lockservice.programs;

import java.time.Duration;
import java.util.List;

/** A program that stores numbers on two nodes, which coordinate through a cell. */
interface Program extends AutoCloseable {
    /** The ids of the nodes. */
    List<Integer> NODES = List.of(1, 2);

    /** The timeout of the nodes' sessions. */
    Duration sessionTimeout();

    /** The ephemeral znodes whose sessions must outlive the faults of the cell. */
    List<String> lastingZnodes();

    /** Starts a node with the data that it has. */
    void start(int node) throws Exception;

    /** Kills all processes of a node. */
    void kill(int node) throws Exception;

    /** Creates the place for the numbers. It is called again if it fails. */
    void prepare() throws Exception;

    /** Whether this node says that it leads. */
    boolean leads(int node) throws Exception;

    /** Whether the program says that both nodes are in sync, so that either may fail. */
    boolean isInSync() throws Exception;

    /** Stores a number. Returns when the program has acknowledged it. */
    void write(long number) throws Exception;

    /** Does an operator's task that needs the cell, and waits for its effect. Each task has another {@code name}. */
    void administer(String name) throws Exception;

    /** The numbers that a client gets from this node. */
    List<Long> read(int node) throws Exception;

    /** Kills the nodes. */
    @Override
    void close();
}
