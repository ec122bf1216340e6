package io.lockservice.server.http.resource.node;

import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.json.NodeJson;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the operations of a transaction that are about ledgers. */
final class LedgerOperations {
    private static final int MAX_KEY_CHARS = 64;
    private static final int MAX_WORDS = 64;

    private LedgerOperations() {}

    static Request create(Exchange exchange, JsonFields fields) {
        boolean sequential = fields.flag("sequential");
        Name name = exchange.name(
                fields.requiredText("name", Name.MAX_ZNODE_BYTES) + (sequential ? CreateFile.NUMBER : ""));
        Content content = NodeJson.content(fields);
        Lifetime lifetime = fields.choice(
                "lifetime", each -> each.name().toLowerCase(Locale.ROOT).replace('_', '-'), Lifetime.values());
        return new CreateFile(
                name, content == null ? Content.EMPTY : content, attributes(fields), lifetime, sequential);
    }

    static Request update(Name name, JsonFields fields) {
        Request.UpdateFile update = new Request.UpdateFile(name, NodeJson.content(fields), attributes(fields));
        if (update.content() == null && update.attributes().isEmpty()) {
            throw fields.refusal("content", "say what to update: content, contentBase64 or attributes");
        }
        return update;
    }

    static Request expect(Name name, JsonFields fields) {
        String attribute = fields.text("attribute", MAX_KEY_CHARS);
        List<String> oneOf = fields.textList("oneOf", MAX_WORDS, Name.MAX_BYTES);
        if ((attribute == null) != oneOf.isEmpty()) {
            throw fields.refusal("oneOf", "give both attribute and oneOf, or neither");
        }
        return new Request.Expect(
                name,
                fields.optionalNumber("contentWrites", 0, Long.MAX_VALUE),
                fields.optionalNumber("attributeWrites", 0, Long.MAX_VALUE),
                attribute == null ? "" : attribute,
                oneOf);
    }

    private static Map<String, String> attributes(JsonFields fields) {
        Map<String, String> attributes =
                fields.texts("attributes", Ledger.MAX_ATTRIBUTES, MAX_KEY_CHARS, Ledger.MAX_ATTRIBUTE_CHARS);
        if (attributes.containsKey("")) {
            throw fields.refusal("attributes", "the key of an attribute cannot be empty");
        }
        return attributes;
    }
}
