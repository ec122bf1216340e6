package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica without a leader must not confirm the copy of a client, or the client would never move to a replica that has the changes. */
final class CutOffPollsTest {
    private static final String SERVICE = "/v1/services/web?since=0&waitMs=1";
    private static final String EVENTS = "/v1/events?name=/ls/local/app&since=0&waitMs=";

    @Test
    void aPollWithoutNewsNeedsALeader(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, "")) {
            cell.start(1);
            for (String poll : List.of(SERVICE, EVENTS + 1)) {
                assertEquals(
                        503,
                        cell.send(1, "GET", poll, "", "Lockservice-Timeout-Ms", "100")
                                .statusCode(),
                        poll);
            }
            for (String stale : List.of(SERVICE + "&consistency=stale", EVENTS + 0)) {
                assertEquals(200, cell.send(1, "GET", stale, "").statusCode(), stale);
            }
        }
    }
}
