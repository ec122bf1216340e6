package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.repeat.RequestId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A replica got a new data directory while its clock was behind: its process has a smaller number than the previous
 * one, whose calls are still in progress.
 */
final class SmallerProcessNumberTest extends CachingFixture {
    private static final long BEFORE = 9;
    private static final long NOW = 5;

    private static ClientCall write(Name name, String content) {
        Content bytes = new Content(content.getBytes(StandardCharsets.UTF_8));
        return ClientCall.of(new Request.WriteFile(name, bytes, Condition.NONE, false, false));
    }

    private String content(Name name) {
        Reply read = leader.reply(leader.call(ClientCall.of(new Request.ReadFile(name))));
        Content content = assertInstanceOf(Reply.Node.class, read).content();
        return content == null ? "" : new String(content.bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void aCallWithASmallerNumberThanTheLastProcessUsedIsRenumbered() {
        leader.hold();
        leader.bring(BEFORE, 1_007, write(FILE, "before"));
        leader.bring(NOW, 1_001, write(FILE, "now"));
        leader.choose(2);
        assertEquals(List.of(new RequestId(LeadingAlone.OTHER, NOW, 1_001, 1)), leader.renumbered());
        assertNull(leader.answers().get(1_001L), "it is not given up");
    }

    @Test
    void callsThatThePreviousProcessLeftOpenAreNeverExecuted() {
        reads("reader", new Request.ReadFile(FILE));
        leader.bring(BEFORE, 1_007, write(FILE, "before"));
        leader.bring(NOW, 1_001, write(ROOT.child("g"), "now"));
        takesIn("reader");
        leader.bring(NOW, 1_001, write(ROOT.child("g"), "now"));
        assertEquals(List.of(), leader.renumbered(), "its outcome is known");
        assertEquals("", content(FILE));
    }
}
