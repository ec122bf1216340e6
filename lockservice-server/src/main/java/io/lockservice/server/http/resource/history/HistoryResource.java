package io.lockservice.server.http.resource.history;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/history} lists and erases versions. {@code /v1/history-rules} says how many the cell keeps. */
public final class HistoryResource {
    /** A hundred years. */
    private static final long MAX_KEEP_MS = 36_500 * Query.MAX_DURATION_MS;

    private HistoryResource() {}

    public static void list(Exchange exchange) {
        Query query = exchange.query();
        boolean deleted = query.flag("deleted");
        int limit = query.limit();
        String after = query.text("after");
        long maxStaleMs = query.finishWithMaxStaleMs();
        Request.Read request = new Request.ListVersions(exchange.name(), deleted, limit, position(after));
        Replies.read(exchange, request, maxStaleMs, Reply.Versions.class, (json, page) -> {
            if (page.rule() == null) {
                json.writeNullProperty("rule");
            } else {
                json.writeObjectPropertyStart("rule");
                rule(json, page.rule());
                json.writeEndObject();
            }
            JsonText.objects(json, "versions", page.versions(), HistoryResource::version);
            EventPosition next = page.next();
            json.writeStringProperty(
                    "next", next == null ? null : new Cursor.Pair(next.revision(), next.index()).encode());
        });
    }

    private static @Nullable EventPosition position(@Nullable String after) {
        if (after == null || after.isEmpty()) {
            return null;
        }
        Cursor.Pair pair = Cursor.Pair.decode(after);
        return new EventPosition(pair.revision(), pair.number());
    }

    private static void version(JsonGenerator json, FileVersion version) {
        json.writeStringProperty("name", version.name().path());
        json.writeStringProperty("change", version.change().label());
        json.writeStringProperty("kind", version.kind().label());
        json.writeNumberProperty("revision", version.revision());
        JsonText.time(json, "time", version.timeMs());
        json.writeStringProperty("principal", version.principal());
        json.writeNumberProperty("length", version.length());
        json.writeStringProperty("checksum", HexFormat.of().toHexDigits(version.checksum()));
        json.writeBooleanProperty("current", version.isCurrent());
        json.writeBooleanProperty("hasPrevious", version.hasPrevious());
    }

    public static void erase(Exchange exchange) {
        Replies.command(exchange, new Request.EraseHistory(exchange.name()));
    }

    public static void listRules(Exchange exchange) {
        Replies.read(
                exchange,
                new Request.ListHistoryRules(),
                exchange.query().finishWithMaxStaleMs(),
                Reply.HistoryRules.class,
                (json, all) -> JsonText.objects(json, "rules", all.rules(), HistoryResource::rule));
    }

    public static void setRule(Exchange exchange) {
        Name name = exchange.name();
        exchange.withRequiredJson(fields -> {
            Long versions = fields.optionalNumber("versions", 0, HistoryRule.MAX_VERSIONS);
            long keepMs = fields.number("keepMs", 0, 0, MAX_KEEP_MS);
            fields.finish();
            if (versions == null) {
                throw fields.refusal("versions", "versions is missing; say how many to keep, or 0 for none");
            }
            HistoryRule rule = new HistoryRule(name, versions.intValue(), keepMs);
            Replies.command(exchange, new Request.SetHistoryRule(rule), Reply.class, (json, _) -> rule(json, rule));
        });
    }

    public static void removeRule(Exchange exchange) {
        Replies.command(exchange, new Request.RemoveHistoryRule(exchange.name()));
    }

    private static void rule(JsonGenerator json, HistoryRule rule) {
        json.writeStringProperty("name", rule.name().path());
        json.writeNumberProperty("versions", rule.versions());
        json.writeNumberProperty("keepMs", rule.keepMs());
    }
}
