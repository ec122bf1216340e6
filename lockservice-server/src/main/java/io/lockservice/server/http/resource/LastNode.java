package io.lockservice.server.http.resource;

import io.lockservice.api.Answer;
import io.lockservice.api.Reply;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * The node that was read last. Many clients read a node at the same time when they are told that it has changed. From the second
 * one on, they share the same bytes. Threading: one event loop.
 */
final class LastNode {
    private Reply.@Nullable Node last;
    private @Nullable Buffer shared;

    /** Replies with the stat of {@code node} and, if it was asked for, its content. */
    void send(Exchange exchange, Answer answer, Reply.Node node) {
        if (!node.equals(last)) {
            last = node;
            shared = null;
            exchange.sendJson(200, answer, fields(node));
            return;
        }
        if (shared == null) {
            shared = JsonText.object(fields(node));
        }
        exchange.sendJson(200, answer, shared);
    }

    private static JsonText.Writing fields(Reply.Node node) {
        return json -> {
            NodeJson.stat(json, node.stat());
            if (node.content() != null) {
                NodeJson.content(json, node.content());
            }
        };
    }
}
