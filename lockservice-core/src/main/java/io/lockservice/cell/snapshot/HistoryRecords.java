package io.lockservice.cell.snapshot;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.codec.Fields;
import io.lockservice.api.codec.Values;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.history.ClockDoubts.Doubt;
import io.lockservice.cell.history.DeletionChunks.Chunk;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.Horizons.Horizon;
import io.lockservice.cell.history.NodeVersion;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.history.RevisionAndTime;
import io.lockservice.cell.table.Acl;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.List;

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
        NodeVersion version = past.version();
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
        if (!past.laterAcls().isEmpty()) {
            Fields.list(out, past.laterAcls(), WireWriter::text);
        }
    }

    static PastVersion version(EventPosition position, WireReader in) {
        Name name = Fields.name(in);
        NodeVersion version = new NodeVersion(
                Fields.<NodeKind>optional(in, Values::kind),
                Values.content(in),
                in.fixed64(),
                Acl.of(in.optionalText(), in.optionalText(), in.optionalText()),
                mark(in),
                Values.principal(in));
        return new PastVersion(
                name,
                version,
                position,
                in.number(),
                Values.principal(in),
                in.text(),
                in.remaining() > 0 ? Fields.<String>list(in, WireReader::text) : List.of());
    }

    /** Follows the rules. A state without these notes has the record of version 8. */
    static void notes(WireWriter value, List<Chunk> chunks, List<Doubt> doubts) {
        if (!chunks.isEmpty() || !doubts.isEmpty()) {
            Fields.list(value, chunks, (out, chunk) -> {
                Fields.name(out.number(chunk.revision()), chunk.top());
                Fields.optional(out, chunk.end(), HistoryRecords::mark);
            });
            Fields.list(
                    value,
                    doubts,
                    (out, doubt) -> out.number(doubt.fromMs())
                            .number(doubt.stoodAtMs())
                            .number(doubt.toMs())
                            .number(doubt.lastRevision()));
        }
    }

    static void notes(WireReader value, History history) {
        if (value.remaining() > 0) {
            Fields.<Chunk>list(
                            value,
                            in -> new Chunk(
                                    in.number(),
                                    Fields.name(in),
                                    Fields.<RevisionAndTime>optional(in, HistoryRecords::mark)))
                    .forEach(history.chunks()::put);
            Fields.<Doubt>list(value, in -> new Doubt(in.number(), in.number(), in.number(), in.number()))
                    .forEach(history.doubts()::add);
        }
    }

    private static WireWriter mark(WireWriter out, RevisionAndTime mark) {
        return out.number(mark.revision()).number(mark.timeMs());
    }

    private static RevisionAndTime mark(WireReader in) {
        return new RevisionAndTime(in.number(), in.number());
    }
}
