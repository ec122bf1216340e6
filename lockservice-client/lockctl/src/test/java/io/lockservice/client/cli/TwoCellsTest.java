package io.lockservice.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.cell.Revisions;
import io.lockservice.local.LocalCell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code lockctl} with two cells of the same name. */
@Timeout(120)
@Tag("long")
class TwoCellsTest {
    private static final String FILE = "/ls/local/file";

    private final LocalCell own;
    private final LocalCell other;
    private final String both;
    private final String id;

    TwoCellsTest(@TempDir Path ofOwn, @TempDir Path ofOther) throws Exception {
        own = new LocalCell(ofOwn, 1, "").started();
        other = new LocalCell(ofOther, 1, "").started();
        both = other.replica(1).url() + "," + own.replica(1).url();
        id = run(own.replica(1).url(), "status", "--json")
                .done()
                .json()
                .path("id")
                .asText();
    }

    @AfterEach
    void stop() {
        own.close();
        other.close();
    }

    private static Ran run(String urls, String... arguments) {
        return Ran.of(new String[] {urls}, "x", arguments);
    }

    @Test
    void aPinnedCommandUsesOnlyItsCell(@TempDir Path directory) throws IOException {
        Ran.with(Map.of("LOCKSERVICE_CELL", both, "LOCKSERVICE_CELL_ID", id), "of the own cell", "put", FILE)
                .done();
        run(other.replica(1).url(), "put", FILE, "--cell-id", id, "--timeout", "3")
                .failed(3, id);
        run(other.replica(1).url(), "cat", FILE).failed(1, "no-such-node");
        run(both, "cat", FILE, "--cell-id", "test").failed(2, "--cell-id: 'test' is not the id of a cell");

        Path backup = directory.resolve("backup");
        run(both, "backup", backup.toString(), "--cell-id", id).succeeded();
        assertThat(Files.readString(backup, StandardCharsets.ISO_8859_1).contains("of the own cell"))
                .isTrue();

        Ran status = run(both, "status", "--cell-id", id).succeeded();
        assertThat(status.out()).contains("id        " + id + "\n");
        assertThat(status.err())
                .contains(
                        "different cells",
                        id + " at " + own.replica(1).url(),
                        other.replica(1).url());
    }

    @Test
    void aWatchSaysThatItsPositionIsFromAnotherCell() throws Exception {
        for (int i = 0; i < 3; i++) {
            run(own.replica(1).url(), "put", FILE).done();
            run(other.replica(1).url(), "put", FILE).done();
        }
        JsonNode first = run(own.replica(1).url(), "watch", FILE, "--since=0", "--count=1", "--json")
                .done()
                .json();
        assertThat(first.path("cellId").asText()).isEqualTo(id);
        String[] resume = {"watch", FILE, "--since=" + first.path("revision"), "--since-cell-id=" + id, "--count=1"};

        assertThat(run(own.replica(1).url(), resume).done().out()).contains("content-changed");
        Ran passed = run(other.replica(1).url(), resume).succeeded();
        assertThat(passed.err()).contains("created again or restored");
        assertThat(passed.out()).contains("node-created");

        try (Running ahead = new Running(new String[] {own.replica(1).url()}, "watch", FILE, "--since=5000")) {
            ahead.awaitNote("created again or restored");
            Revisions.beginAnew(own);
            ahead.awaitNote("no address responds for the cell " + id);
        }
    }
}
