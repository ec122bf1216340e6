package io.lockservice.leader.step;

import io.lockservice.cell.command.Command;

/** Takes the commands that the leader proposes by itself, such as the end of a lock-delay. */
public interface Proposals {
    /** Proposes a command for the log. Returns false if too many commands are waiting. */
    boolean propose(Command command);
}
