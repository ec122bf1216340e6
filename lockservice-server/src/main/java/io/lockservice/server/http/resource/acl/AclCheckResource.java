package io.lockservice.server.http.resource.acl;

import com.fasterxml.jackson.core.JsonGenerator;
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
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    private void report(JsonGenerator json, AclReport found) throws IOException {
        json.writeBooleanField("identities", callers.acceptsCredentials());
        json.writeBooleanField("strictAcls", found.hasStrictAcls());
        json.writeBooleanField("closed", found.hasStrictAcls());
        json.writeBooleanField("open", callers.areAnonymous());
        JsonText.objects(json, "rules", found.rules(), AclRulesResource::acls);
        JsonText.objects(json, "nodes", found.nodes(), AclRulesResource::acls);
        JsonText.objects(json, "acls", found.acls(), (each, acl) -> {
            each.writeStringField("name", acl.name());
            JsonText.texts(each, "principals", acl.principals());
        });
        json.writeBooleanField("complete", found.isComplete());
        json.writeNumberField("replica", replica);
        JsonText.texts(json, "hashes", callers.hashes());
        JsonText.objects(json, "withoutProof", anonymous.seen(), (each, caller) -> {
            each.writeStringField("address", caller.address());
            each.writeStringField("userAgent", caller.userAgent());
            each.writeNumberField("requests", caller.requests());
            each.writeNumberField("agoMs", caller.agoMs());
        });
        List<AclReport.Warning> warnings = new ArrayList<>(found.warnings());
        String aboutAnonymous = anonymous.warning(replica);
        if (aboutAnonymous != null) {
            warnings.add(new AclReport.Warning("without-proof", aboutAnonymous));
        }
        JsonText.objects(json, "warnings", warnings, (each, warning) -> {
            each.writeStringField("code", warning.code());
            each.writeStringField("text", warning.text());
        });
    }
}
