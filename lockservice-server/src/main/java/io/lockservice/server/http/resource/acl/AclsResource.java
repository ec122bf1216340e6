package io.lockservice.server.http.resource.acl;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Answer;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Query;
import io.lockservice.server.http.json.JsonFields;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code /v1/acls}: shows and sets the names of a node's ACLs, and tells what a principal may do. */
public final class AclsResource {
    private static final int MAX_NAME_CHARS = 255;

    private AclsResource() {}

    public static void show(Exchange exchange) {
        Query query = exchange.queryOfNode();
        long maxStaleMs = query.maxStaleMs();
        String principal = query.text("principal");
        String tried = checked(query.text("acl"), detail -> new ProblemException(Problem.badField("acl", detail)));
        query.finish();
        Name name = exchange.name();
        if (principal != null && principal.isBlank()) {
            throw new ProblemException(Problem.badField("principal", "principal is a name, as in the file of an ACL"));
        } else if (principal != null) {
            test(exchange, new Request.TestAcl(name, principal, tried), maxStaleMs);
            return;
        } else if (tried != null) {
            throw new ProblemException(Problem.badField("acl", "acl needs principal: whose rights to look up"));
        }
        BiConsumer<Answer, Reply.Acl> reply = (answer, acl) -> exchange.sendJson(200, answer, json -> acl(json, acl));
        exchange.read(new Request.GetAcl(name), maxStaleMs, Reply.Acl.class, reply);
    }

    private static void test(Exchange exchange, Request.TestAcl request, long maxStaleMs) {
        BiConsumer<Answer, Reply.Rights> reply = (answer, rights) -> exchange.sendJson(200, answer, json -> {
            json.writeStringField("principal", request.principal());
            right(json, "read", rights.read());
            right(json, "write", rights.write());
            right(json, "change", rights.change());
        });
        exchange.read(request, maxStaleMs, Reply.Rights.class, reply);
    }

    private static void right(JsonGenerator json, String name, Reply.Right right) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeBooleanField("granted", right.granted());
        json.writeStringField("acl", right.acl());
        json.writeEndObject();
    }

    public static void set(Exchange exchange) {
        Query query = exchange.queryOfNode();
        boolean recursive = query.flag("recursive");
        query.finish();
        Name name = exchange.name();
        exchange.withRequiredJson(fields -> {
            Request.SetAcl request = new Request.SetAcl(
                    name,
                    acl(fields, "read"),
                    acl(fields, "write"),
                    acl(fields, "change"),
                    fields.optionalNumber("aclGeneration", 0, Long.MAX_VALUE),
                    recursive);
            fields.finish();
            exchange.command(
                    request, Reply.Acl.class, (answer, acl) -> exchange.sendJson(200, answer, json -> acl(json, acl)));
        });
    }

    /** The name of an ACL in a body, or null if the field is missing or null. */
    static @Nullable String acl(JsonFields fields, String field) {
        return checked(fields.text(field, MAX_NAME_CHARS), detail -> fields.refusal(field, detail));
    }

    /** {@code refusal} makes the exception for a name that is not valid. */
    private static @Nullable String checked(@Nullable String acl, Function<String, ProblemException> refusal) {
        if (acl == null) {
            return null;
        }
        try {
            if (acl.indexOf('/') < 0) {
                Name.checkComponent(acl);
                return acl;
            }
        } catch (ProblemException notOne) {
            throw refusal.apply(notOne.problem().detail());
        }
        throw refusal.apply("the name of an ACL is one component: its file is /ls/<cell>/acl/<name>");
    }

    private static void acl(JsonGenerator json, Reply.Acl acl) throws IOException {
        json.writeStringField("read", acl.read());
        json.writeStringField("write", acl.write());
        json.writeStringField("change", acl.change());
        json.writeNumberField("aclGeneration", acl.aclGeneration());
    }
}
