package io.lockservice.log;

/**
 * A fact that an acceptor must not forget. Records are replayed in the order in which they were written, and a later
 * record for a slot replaces an earlier one.
 */
public sealed interface LogRecord {
    /** This acceptor promised to reject all proposals below {@code number}. */
    record Promised(ProposalNumber number) implements LogRecord {}

    /** This acceptor accepted {@code entry} or learned that its value is chosen. Also promises the number of the entry. */
    record Accepted(LogEntry entry) implements LogRecord {}

    /**
     * Every slot up to and including {@code slot} is chosen, and the last {@link Accepted} record of each holds the
     * chosen value. Shortens recovery, and tells a restarted replica which members its cell has.
     */
    record Chosen(long slot) implements LogRecord {}

    /** The cell was bootstrapped with these members. */
    record Bootstrapped(Configuration configuration) implements LogRecord {}

    /**
     * This replica installed a peer's checkpoint that covers every slot up to and including {@code slot}. The {@link
     * Accepted} records of these slots hold what this acceptor accepted, which may differ from the chosen values. So if
     * the checkpoint is lost, later {@link Chosen} records must be ignored.
     */
    record Installed(long slot) implements LogRecord {}
}
