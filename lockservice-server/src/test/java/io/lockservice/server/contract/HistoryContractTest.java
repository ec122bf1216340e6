package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The versions of files, and their rollback. */
final class HistoryContractTest extends ContractTest {
    @Test
    void aFileGoesBack() {
        String file = "config/" + unique("back");
        long first = write(file, "one").getLong("modifiedRevision");
        write(file, "two");
        assertEquals(
                List.of("written", "created"),
                get("/v1/history/ls/local/" + file).texts("versions", "change"));
        assertEquals("one", get(file(file) + "?revision=" + first).text());
        Answer done = send("POST", "/v1/rollback/ls/local/" + file, "{\"revision\":" + first + "}");
        assertEquals(List.of("update"), done.texts("changes", "action"));
        assertEquals("one", get(file(file)).text());
    }
}
