package io.lockservice.server.http.resource.acl;

import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.resource.Replies;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/acl-rules}: lists, sets and removes the rules that give ACLs to names. */
public final class AclRulesResource {

    private AclRulesResource() {}

    public static void list(Exchange exchange) {
        Replies.read(
                exchange,
                new Request.CheckAcls(null),
                Input.Called.LINEARIZABLE,
                Reply.AclPage.class,
                (json, page) -> JsonText.objects(json, "rules", page.rules(), AclRulesResource::acls));
    }

    public static void set(Exchange exchange) {
        Name name = exchange.name();
        int star = name.path().indexOf('*');
        if (star >= 0 && star < name.path().length() - 1) {
            throw Replies.badField("name", "only the end of a rule can be *; make one rule for each directory");
        }
        exchange.withRequiredJson(fields -> {
            NamedAcls rule = new NamedAcls(
                    name,
                    AclsResource.acl(fields, "read"),
                    AclsResource.acl(fields, "write"),
                    AclsResource.acl(fields, "change"));
            fields.finish();
            Replies.command(exchange, new Request.SetAclRule(rule), Reply.class, (json, _) -> acls(json, rule));
        });
    }

    public static void remove(Exchange exchange) {
        Replies.command(exchange, new Request.RemoveAclRule(exchange.name()));
    }

    static void acls(JsonGenerator json, NamedAcls acls) {
        json.writeStringProperty("name", acls.name().path());
        json.writeStringProperty("read", acls.read());
        json.writeStringProperty("write", acls.write());
        json.writeStringProperty("change", acls.change());
    }
}
