package io.lockservice.server.http.resource.node;

import io.lockservice.api.Condition;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/nodes}: shows nodes, their children and whole trees, makes directories and deletes nodes. */
public final class NodesResource {

    private NodesResource() {}

    public static void show(Exchange exchange) {
        Query query = exchange.queryOfNode();
        long maxStaleMs = query.maxStaleMs();
        if (query.flag("descendants")) {
            descendants(exchange, query, maxStaleMs);
            return;
        }
        exchange.session().cacheable(query, maxStaleMs);
        boolean content = query.flag("content");
        if (query.flag("children")) {
            if (content) {
                throw Replies.badField(
                        "content", "use either content=true or children=true: a directory has no content");
            }
            Request.ListChildren request =
                    new Request.ListChildren(exchange.name(), query.limit(), afterChild(exchange, query));
            query.finish();
            Replies.read(exchange, request, maxStaleMs, Reply.Children.class, (json, page) -> {
                NodeJson.statField(json, page.stat());
                JsonText.objects(json, "children", page.children(), NodeJson::stat);
                Cursor.next(json, page.next());
            });
            return;
        }
        query.finish();
        Request.Read request = new Request.GetStat(exchange.name(), content);
        Replies.read(exchange, request, maxStaleMs, Reply.Node.class, (json, node) -> {
            NodeJson.stat(json, node.stat());
            NodeJson.content(json, node.content());
        });
    }

    private static void descendants(Exchange exchange, Query query, long maxStaleMs) {
        String contains = Objects.requireNonNullElse(query.text("contains"), "");
        if (contains.length() > Name.MAX_BYTES) {
            throw Replies.badField("contains", "contains is too long; give at most " + Name.MAX_BYTES + " characters");
        }
        Request.ListDescendants request = new Request.ListDescendants(
                exchange.name(), contains, query.flag("content"), query.limit(), afterDescendant(exchange, query));
        query.finish();
        Replies.read(exchange, request, maxStaleMs, Reply.Descendants.class, (json, page) -> {
            NodeJson.statField(json, page.stat());
            JsonText.objects(json, "descendants", page.descendants(), NodesResource::descendant);
            json.writeStringProperty("next", page.next() == null ? null : Cursor.encode(page.next()));
        });
    }

    private static void descendant(JsonGenerator json, Reply.Descendant node) {
        NodeJson.stat(json, node.stat());
        if (!node.readable()) {
            json.writeBooleanProperty("readable", false);
        }
        NodeJson.content(json, node.content());
    }

    public static void make(Exchange exchange) {
        exchange.queryOfNode().finish();
        Name name = exchange.name();
        exchange.withJson(fields -> {
            fields.choice("kind", NodeKind::label, NodeKind.DIRECTORY);
            boolean ephemeral = fields.flag("ephemeral");
            boolean parents = fields.flag("parents");
            fields.finish();
            if (ephemeral) {
                exchange.session().require();
            }
            exchange.command(
                    new Request.MakeDirectory(name, ephemeral, parents),
                    Reply.Written.class,
                    (answer, made) -> exchange.sendJson(
                            made.created() ? 201 : 200, answer, json -> NodeJson.stat(json, made.stat())));
        });
    }

    public static void delete(Exchange exchange) {
        Query query = exchange.queryOfNode();
        boolean recursive = query.flag("recursive");
        query.finish();
        Name name = exchange.name();
        Condition condition = exchange.preconditions().ofDelete();
        Replies.command(exchange, new Request.DeleteNode(name, recursive, condition));
    }

    private static String afterChild(Exchange exchange, Query query) {
        String component = afterDescendant(exchange, query);
        if (component.indexOf('/') >= 0) {
            throw Cursor.notACursor();
        }
        return component;
    }

    private static String afterDescendant(Exchange exchange, Query query) {
        Name top = exchange.name();
        String path = query.after();
        try {
            if (!path.isEmpty()) {
                exchange.name(top.child(path).path());
            }
            return path;
        } catch (ProblemException e) {
            throw Cursor.notACursor();
        }
    }
}
