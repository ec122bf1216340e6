package io.lockservice.cell.snapshot;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.codec.Fields;
import io.lockservice.api.codec.Values;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.history.Horizons.Horizon;
import io.lockservice.cell.history.Mark;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.history.Version;
import io.lockservice.cell.table.Acl;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;

/** The values of the checkpoint's records about the history of files. */
final class HistoryRecords {
    private HistoryRecords() {}

    static void horizon(WireWriter out, Horizon horizon) {
        mark(mark(out, horizon.began()), horizon.lost());
        Fields.name(out, horizon.lostName());
        out.optionalText(horizon.lostAcl());
    }

    static Horizon horizon(Name node, WireReader in) {
        return new Horizon(node, mark(in), mark(in), Fields.name(in), in.optionalText());
    }

    static void version(WireWriter out, PastVersion past) {
        Version version = past.version();
        Fields.name(out, past.name());
        Fields.optional(out, version.kind(), Values::kind);
        Values.content(out, version.content());
        out.fixed64(version.checksum());
        out.optionalText(version.acl().read())
                .optionalText(version.acl().write())
                .optionalText(version.acl().change());
        Values.principal(mark(out, version.since()), version.author());
        Values.principal(out.number(past.replacedAt()), past.replacedBy());
        out.text(past.owner());
    }

    static PastVersion version(EventPosition position, WireReader in) {
        Name name = Fields.name(in);
        Version version = new Version(
                Fields.<NodeKind>optional(in, Values::kind),
                Values.content(in),
                in.fixed64(),
                Acl.of(in.optionalText(), in.optionalText(), in.optionalText()),
                mark(in),
                Values.principal(in));
        return new PastVersion(name, version, position, in.number(), Values.principal(in), in.text());
    }

    private static WireWriter mark(WireWriter out, Mark mark) {
        return out.number(mark.revision()).number(mark.timeMs());
    }

    private static Mark mark(WireReader in) {
        return new Mark(in.number(), in.number());
    }
}
