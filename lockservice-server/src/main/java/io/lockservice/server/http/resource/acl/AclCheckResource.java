package io.lockservice.server.http.resource.acl;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.admission.AnonymousCallers;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.security.AclReport;
import io.lockservice.server.security.Authenticator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/acl-check}: tells operators what is open to whom, and turns on strict ACLs. */
public record AclCheckResource(Authenticator callers, int replica, AnonymousCallers anonymous, ReplicaView view) {
    private static final long CATCH_UP_MS = 2_000;

    public static void turnOnStrictAcls(Exchange exchange) {
        exchange.withoutBody(() -> Replies.command(exchange, new Request.CloseCell()));
    }

    public void show(Exchange exchange) {
        read(exchange, new AclReport(callers), null);
    }

    private void read(Exchange exchange, AclReport found, @Nullable Name after) {
        exchange.read(new Request.CheckAcls(after), Input.Called.LINEARIZABLE, Reply.AclPage.class, (answer, page) -> {
            found.add(page);
            // The leader's page says nothing of znodes, so this replica looks at its own state.
            exchange.whenApplied(answer.revision(), found.lags() ? 1 : CATCH_UP_MS, () -> {
                found.addExposed(
                        view.exposedZnodes(after, page.next()), view.status().revision() >= answer.revision());
                if (page.next() == null) {
                    exchange.sendJson(200, answer, json -> report(json, found));
                } else {
                    read(exchange, found, page.next());
                }
            });
        });
    }

    private void report(JsonGenerator json, AclReport found) {
        json.writeBooleanProperty("identities", callers.acceptsCredentials());
        json.writeBooleanProperty("strictAcls", found.hasStrictAcls());
        // The previous release's lockctl reads this name.
        json.writeBooleanProperty("closed", found.hasStrictAcls());
        json.writeBooleanProperty("open", callers.areAnonymous());
        JsonText.objects(json, "rules", found.rules(), AclRulesResource::acls);
        JsonText.objects(json, "nodes", found.nodes(), AclRulesResource::acls);
        JsonText.objects(json, "acls", found.acls(), (each, acl) -> {
            each.writeStringProperty("name", acl.name());
            JsonText.texts(each, "principals", acl.principals());
        });
        json.writeBooleanProperty("complete", found.isComplete());
        json.writeNumberProperty("replica", replica);
        JsonText.texts(json, "hashes", callers.hashes());
        JsonText.objects(json, "withoutProof", anonymous.seen(), (each, caller) -> {
            each.writeStringProperty("address", caller.address());
            each.writeStringProperty("userAgent", caller.userAgent());
            each.writeNumberProperty("requests", caller.requests());
            each.writeNumberProperty("agoMs", caller.agoMs());
        });
        List<AclReport.Warning> warnings = new ArrayList<>(found.warnings());
        String aboutAnonymous = anonymous.warning(replica);
        if (aboutAnonymous != null) {
            warnings.add(new AclReport.Warning("without-proof", aboutAnonymous));
        }
        JsonText.objects(json, "warnings", warnings, (each, warning) -> {
            each.writeStringProperty("code", warning.code());
            each.writeStringProperty("text", warning.text());
        });
    }
}
