package io.lockservice.api.codec;

import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.api.Request.Expect;
import io.lockservice.api.Request.UpdateFile;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.List;
import java.util.Map;

/** Encodes and decodes ledgers (the extra metadata of ZooKeeper znodes), and the requests that change or check them. */
public final class LedgerFields {
    /** The lifetimes in the order of their tags: each is encoded as its index in this list. */
    private static final List<Lifetime> LIFETIMES_BY_TAG =
            List.of(Lifetime.PERMANENT, Lifetime.SESSION, Lifetime.UNTIL_EMPTY);

    private LedgerFields() {}

    /** Writes a ledger. */
    public static void ledger(WireWriter out, Ledger ledger) {
        out.number(ledger.contentRevision()).number(ledger.childRevision());
        out.number(ledger.contentWrites()).number(ledger.attributeWrites()).number(ledger.childrenCreated());
        Fields.map(out.bool(ledger.untilEmpty()), ledger.attributes());
    }

    /** Reads what {@link #ledger(WireWriter, Ledger)} has written. */
    public static Ledger ledger(WireReader in) {
        return new Ledger(
                in.number(), in.number(), in.number(), in.number(), in.number(), in.bool(), readAttributes(in));
    }

    /** Decodes the attributes of a node. All nodes without attributes share one empty map, which saves heap. */
    private static Map<String, String> readAttributes(WireReader in) {
        Map<String, String> all = Fields.map(in);
        return all.isEmpty() ? Map.of() : all;
    }

    static void writeCreateFileRequest(WireWriter out, CreateFile create) {
        Values.content(out, create.content());
        Fields.map(out, create.attributes());
        out.tag(LIFETIMES_BY_TAG.indexOf(create.lifetime())).bool(create.sequential());
    }

    static CreateFile readCreateFileRequest(WireReader in) {
        Name name = Fields.name(in);
        Content content = Values.content(in);
        Map<String, String> attributes = readAttributes(in);
        int lifetime = in.tag();
        boolean sequential = in.bool();
        if (lifetime >= LIFETIMES_BY_TAG.size()) {
            throw Fields.unknown("lifetime", lifetime);
        } else if (sequential && !name.path().endsWith(CreateFile.NUMBER)) {
            throw new WireException("a sequential name has no place for its number");
        }
        return new CreateFile(name, content, attributes, LIFETIMES_BY_TAG.get(lifetime), sequential);
    }

    static void writeUpdateFileRequest(WireWriter out, UpdateFile update) {
        Fields.optional(out, update.content(), Values::content);
        Fields.map(out, update.attributes());
    }

    static UpdateFile readUpdateFileRequest(WireReader in) {
        return new UpdateFile(Fields.name(in), Fields.optional(in, Values::content), readAttributes(in));
    }

    static void writeExpectRequest(WireWriter out, Expect expect) {
        Fields.optional(out, expect.contentWrites(), WireWriter::number);
        Fields.optional(out, expect.attributeWrites(), WireWriter::number);
        Fields.list(out.text(expect.attribute()), expect.oneOf(), WireWriter::text);
    }

    static Expect readExpectRequest(WireReader in) {
        return new Expect(
                Fields.name(in),
                Fields.optional(in, WireReader::number),
                Fields.optional(in, WireReader::number),
                in.text(),
                Fields.list(in, WireReader::text));
    }
}
