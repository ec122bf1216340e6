package io.lockservice.server.http.resource.acl;

import io.lockservice.api.Name;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.security.Identity;
import java.util.List;
import java.util.Locale;

/** {@code GET /v1/whoami}: who the caller is for this replica. */
public record WhoamiResource(ReplicaView replica) {

    public void show(Exchange exchange) {
        Query query = exchange.query();
        boolean wantsEntryPoints = query.flag("entryPoints");
        query.finish();
        Identity caller = exchange.caller().identity();
        long leftMs = caller.expiresAtMs() == Long.MAX_VALUE
                ? -1
                : Math.max(0, caller.expiresAtMs() - System.currentTimeMillis());
        exchange.sendJson(200, json -> {
            json.writeStringProperty("principal", caller.principal());
            json.writeBooleanProperty("operator", caller.isOperator());
            json.writeStringProperty("proof", caller.credentials().name().toLowerCase(Locale.ROOT));
            JsonText.known(json, "remainingMs", leftMs);
            if (wantsEntryPoints) {
                List<Name> names = replica.entryPoints(exchange.caller().principal());
                JsonText.texts(
                        json, "entryPoints", names.stream().map(Name::path).toList());
            }
        });
    }
}
