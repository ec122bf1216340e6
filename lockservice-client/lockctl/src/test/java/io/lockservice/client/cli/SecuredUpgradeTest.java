package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.StoredData;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a cell with tokens from the data of version 6, which had no strict ACLs, and enables them. */
@Tag("long")
@Timeout(400)
class SecuredUpgradeTest {
    private final LocalCell cell;

    SecuredUpgradeTest(@TempDir Path directory) throws IOException {
        new StoredData("7e7734ab").unpack(StoredData.STOPPED, directory);
        cell = new LocalCell(directory, 3, StoredData.settings(6, directory));
        cell.checkWith(LocalCell.tokenOf("operator"));
    }

    private Ran run(String principal, String line) {
        return Ran.with(Tokens.environment(cell.urls(), principal), "", (line + " --timeout 120").split(" "));
    }

    private Ran run(String line) {
        return run("operator", line);
    }

    @Test
    void noProgramIsLockedOutUntilTheOperatorEnablesStrictAcls() throws Exception {
        try (LocalCell _ = cell.started()) {
            assertTrue(run("status").done().out().contains("lockctl acl strict"));
            Ran check = run("acl check --json");
            assertEquals(4, check.status(), check::toString);
            assertTrue(check.json().findValuesAsText("code").contains("not-closed"), check::toString);
            run("acl rule --all logged /ls/local/logged").failed(1, "without strict ACLs");
            run("drain logged a").done();
            run("b-api", "acl add b b-api").done();

            run("acl strict").done();
            run("b-api", "acl add b a-web").failed(1, "only operators may write");
            assertFalse(run("status").done().out().contains("strict ACLs are off"));
            run("a-web", "cat /ls/local/logged/text").done();
            // The cell finds the old sessions, although they have not recorded their principal.
            assertTrue(run("sessions --principal a-web --end").out().contains("released /ls/test/logged/exclusive"));
        }
    }
}
