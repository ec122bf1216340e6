package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The report of who uses how much is complete, although each of its steps is short. */
final class UsagePagesTest {
    @Test
    void manyDirectoriesComeInSeveralPages() {
        ScriptedCell cell = new ScriptedCell(3);
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        int files = 2 * UsagePages.AT_ONCE + 1;
        for (int file = 0; file < files; file++) {
            leader.ask(
                    ClientCall.of(ScriptedReplica.writing("f" + file, new byte[0])), 5_000, Input.Called.LINEARIZABLE);
        }
        cell.run(1_000);

        List<Reply.Use> uses = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Reply.UsagePage page = (Reply.UsagePage) leader.call(new Request.GetUsage(null, after));
            assertTrue(page.uses().size() <= UsagePages.AT_ONCE);
            uses.addAll(page.uses());
            after = page.next();
        }

        String quota = Setting.QUOTAS_DIRECTORY_NODES.key();
        assertEquals(
                files, uses.stream().filter(use -> use.quota().equals(quota)).count());
    }
}
