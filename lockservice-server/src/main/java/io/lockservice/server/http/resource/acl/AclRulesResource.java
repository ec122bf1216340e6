package io.lockservice.server.http.resource.acl;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import java.io.IOException;

/** {@code /v1/acl-rules}: lists, sets and removes the rules that give ACLs to names. */
public final class AclRulesResource {

    private AclRulesResource() {}

    public static void list(Exchange exchange) {
        exchange.read(
                new Request.CheckAcls(null),
                Input.Called.LINEARIZABLE,
                Reply.AclPage.class,
                (answer, page) -> exchange.sendJson(
                        200, answer, json -> JsonText.objects(json, "rules", page.rules(), AclRulesResource::acls)));
    }

    public static void set(Exchange exchange) {
        Name name = exchange.name();
        int star = name.path().indexOf('*');
        if (star >= 0 && star < name.path().length() - 1) {
            throw new ProblemException(
                    Problem.badField("name", "only the end of a rule can be *; make one rule for each directory"));
        }
        exchange.withRequiredJson(fields -> {
            NamedAcls rule = new NamedAcls(
                    name,
                    AclsResource.acl(fields, "read"),
                    AclsResource.acl(fields, "write"),
                    AclsResource.acl(fields, "change"));
            fields.finish();
            exchange.command(
                    new Request.SetAclRule(rule), answer -> exchange.sendJson(200, answer, json -> acls(json, rule)));
        });
    }

    public static void remove(Exchange exchange) {
        Request request = new Request.RemoveAclRule(exchange.name());
        exchange.command(request, answer -> exchange.sendNothing(204, answer));
    }

    static void acls(JsonGenerator json, NamedAcls acls) throws IOException {
        json.writeStringField("name", acls.name().path());
        json.writeStringField("read", acls.read());
        json.writeStringField("write", acls.write());
        json.writeStringField("change", acls.change());
    }
}
