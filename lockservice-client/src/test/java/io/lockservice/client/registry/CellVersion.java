package io.lockservice.client.registry;

import io.lockservice.api.Request;
import io.lockservice.client.ClientFixture;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Response;
import io.lockservice.client.virtual.ScriptedNetwork;
import io.lockservice.wire.Feature;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** What a cell knows of statuses and differences. */
enum CellVersion {
    CURRENT,
    /** It refuses to store a status. */
    UNFINISHED_UPGRADE,
    /** It refuses their fields and parameters. */
    OLDER;

    /** Call this before the cell has data. */
    void install(ClientFixture fixture) {
        if (this == UNFINISHED_UPGRADE) {
            fixture.cell.rebuild(Feature.STATUSES.version() - 1);
            // A replica takes its cell for a new one unless its journal notes a chosen slot.
            fixture.time.advanceMs(5_000);
            fixture.cell.restart();
        } else if (this == OLDER) {
            fixture.network.proxy(CellVersion::refusalOfOlder);
        }
    }

    static void upgrade(ClientFixture fixture) {
        fixture.network.proxy(call -> null);
        fixture.cell.operate(new Request.FinishUpgrade());
    }

    private static @Nullable Response refusalOfOlder(Call call) {
        boolean hasStatus = String.valueOf(call.body()).contains("\"status\"");
        if (!hasStatus && !call.path().contains("changes=")) {
            return null;
        }
        JsonObject problem = JsonObject.of("code", "bad-request", "field", hasStatus ? "status" : "changes");
        return new Response(400, ScriptedNetwork.refusal(400, "bad-request").headers(), problem.toBuffer());
    }
}
