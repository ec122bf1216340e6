package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a large session is answered before its pieces are done. */
@Tag("long")
final class LargeServiceTest {
    private static final int TRANSACTIONS = 24;
    private static final int FILES_IN_EACH = 125;

    @Test
    void noListingHasAnInstanceOfAnEndedSession(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, RegistryCalls.CHECKS).started()) {
            RegistryCalls calls = new RegistryCalls(cell);
            String[] session = calls.session();
            calls.must("PUT", "/v1/nodes/ls/local/services/web", "{\"parents\":true}");
            for (int batch = 0; batch < TRANSACTIONS; batch++) {
                JsonArray writes = new JsonArray();
                for (int i = 0; i < FILES_IN_EACH; i++) {
                    writes.add(new JsonObject()
                            .put("op", "write")
                            .put("name", "/ls/local/services/web/" + batch + "-" + i)
                            .put("ephemeral", true)
                            .put("content", "{\"address\":\"10.0.0.1\",\"port\":80}"));
                }
                calls.must(
                        "POST", "/v1/txn", new JsonObject().put("then", writes).encode(), session);
            }
            assertEquals(TRANSACTIONS * FILES_IN_EACH, calls.instances("web").size());
            calls.must("DELETE", "/v1/sessions/" + session[1], "");
            assertEquals(List.of(), calls.instances("web"));
        }
    }
}
