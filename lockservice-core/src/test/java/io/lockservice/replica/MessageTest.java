package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageTest {
    private static final ClientCall CALL = ClientCall.of(new Request.GetCell());

    /**
     * On a slow network the small message would arrive first, and the call would be executed although its client has
     * given up.
     */
    @Test
    void aMessageThatWasGivenUpBeforeSendingIsNotSent() {
        Message call = new Message.Forward(1, new RequestId(2, 7, 40, 39), 0, CALL);
        Message repeat = new Message.Forward(1, new RequestId(2, 7, 40, 40), 0, CALL);
        Message gone = new Message.CallGone(7, 40);
        assertEquals(call.subject(), repeat.subject());
        assertEquals(call.subject(), gone.subject());
        assertNotEquals(call.subject(), new Message.CallGone(7, 41).subject());
        assertTrue(call.isBulk());
        assertFalse(gone.isBulk());
    }

    @Test
    void aChunkOfTheLogDoesNotReplaceTheProposalForItsFirstSlot() {
        ProposalNumber number = new ProposalNumber(1, 1);
        PaxosMessage proposal = new PaxosMessage.Accept(number, 1, 5, Value.NO_OP, 0);
        PaxosMessage chunk = new PaxosMessage.ChosenEntries(List.of(new LogEntry(5, number, Value.NO_OP)), 5);
        assertNotEquals(new Message.Consensus(proposal).subject(), new Message.Consensus(chunk).subject());
    }
}
