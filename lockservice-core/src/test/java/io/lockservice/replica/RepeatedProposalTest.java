package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.check.InvariantViolation;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.wire.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replaced leader repeats its proposal for a slot, in which another value was chosen meanwhile. */
class RepeatedProposalTest {
    private static final ProposalNumber EARLIER = new ProposalNumber(3, 3);
    private static final ProposalNumber NUMBER = new ProposalNumber(4, 4);
    private static final Value PROPOSED = Value.batch(List.of());
    private static final Value CHOSEN = Value.NO_OP;

    private final ScriptedCell cell = new ScriptedCell(7);
    private final ScriptedReplica replica = cell.replica(7);

    private void hear(int from, PaxosMessage message) {
        replica.give(new Input.Received(from, 1_000 + from, Version.CURRENT, new Message.Consensus(message)));
        cell.run(1);
    }

    private void propose(Value value) {
        hear(4, new PaxosMessage.Accept(NUMBER, 1, 1, value, 0));
    }

    /** The journal does not record every chosen slot at once, so this one is forgotten by the restart. */
    @Test
    void repeatingAProposalAfterARestartIsAllowed() {
        replica.start();
        propose(PROPOSED);
        hear(3, new PaxosMessage.ChosenEntries(List.of(new LogEntry(1, EARLIER, CHOSEN)), 1));
        replica.kill();
        replica.start();
        propose(PROPOSED);
        assertTrue(replica.isRunning());
    }

    @Test
    void twoValuesUnderOneNumberStopTheReplica() {
        replica.start();
        propose(PROPOSED);
        replica.kill();
        replica.start();
        assertThrows(InvariantViolation.class, () -> propose(CHOSEN));
    }
}
