package io.lockservice.bootstrap;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Configuration;

/** The replica, as {@link Bootstrap} uses it. Called within a step only. */
public interface BootstrapHost {
    /** Sends a message, which may be lost. */
    void send(int to, BootstrapMessage message);

    /** Journals the initial members of the cell and runs {@code durable} once the record is on disk. */
    void persist(Configuration initialMembers, Runnable durable);

    /** Whether this replica has never promised, accepted or learned anything. */
    boolean isBlank();

    /** The members of the cell, as far as this replica knows. Has no voters if the replica knows no cell. */
    Configuration configuration();

    /** Whether this replica, with its current data, is a member in {@link #configuration}. */
    boolean isMember();

    /** The cell was bootstrapped with these members. They remain its members until the log changes them. */
    void bootstrapped(Configuration initialMembers);

    /** Bootstraps the cell from {@code backup}, which was restored on this replica. At first this replica is the only voter. */
    void begin(CheckpointName backup);

    /** Replica {@code replica}, which may be this one, reported its address. {@code incarnation} is that of its data. */
    void heardFrom(int replica, long incarnation, BootstrapMessage.Here here);

    /** Replica {@code replica} is running and knows no cell that it belongs to. {@code incarnation} is that of its data. */
    void met(int replica, long incarnation);
}
