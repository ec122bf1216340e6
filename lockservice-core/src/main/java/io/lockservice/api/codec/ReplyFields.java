package io.lockservice.api.codec;

import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.TracedNote;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the fields of the larger replies. {@link ReplyCodec} reads their tags. */
final class ReplyFields {
    private ReplyFields() {}

    /**
     * Writes a session or a page of sessions. Replies with principals have their own tags. Older replicas never get those, because only
     * cells with strict ACLs record principals.
     */
    static void sessions(WireWriter out, Reply reply) {
        if (reply instanceof Reply.SessionDetail detail) {
            boolean isPart = detail.part() != null;
            boolean hasPrincipal = isPart || detail.session().principal() != null;
            summary(out.tag(isPart ? 40 : hasPrincipal ? 28 : 5), detail.session(), hasPrincipal);
            Fields.list(out, detail.locks(), Values::grant);
            Fields.list(out, detail.waiting(), WireWriter::text);
            Fields.list(out, detail.ephemerals(), WireWriter::text);
            Fields.list(out, detail.handles(), HandleFields::state);
            part(out, detail.part(), isPart);
        } else if (reply instanceof Reply.SessionPage page) {
            boolean hasPrincipal = page.sessions().stream().anyMatch(each -> each.principal() != null);
            Fields.list(out.tag(hasPrincipal ? 29 : 6), page.sessions(), (to, each) -> summary(to, each, hasPrincipal));
            out.optionalText(page.next());
        }
    }

    static void locks(WireWriter out, Reply reply) {
        if (reply instanceof Reply.LockState lock) {
            lock(out.tag(lock.part() == null ? 11 : 41), lock, lock.part() != null);
        } else if (reply instanceof Reply.LockPage page) {
            boolean hasParts = page.locks().stream().anyMatch(each -> each.part() != null);
            Fields.list(out.tag(hasParts ? 42 : 12), page.locks(), (to, each) -> lock(to, each, hasParts));
            out.optionalText(page.next());
        }
    }

    /**
     * Writes the paging data of a reply, if the reply's tag has that field. Older replicas never get such a tag, because they never ask for
     * partial lists.
     */
    private static void part(WireWriter out, Reply.@Nullable Part part, boolean hasField) {
        if (hasField) {
            Fields.optional(out, part, (to, known) -> {
                Fields.list(to, known.counts(), (each, count) -> each.number(count));
                to.optionalText(known.next());
            });
        }
    }

    private static Reply.@Nullable Part part(WireReader in, boolean hasField) {
        return hasField
                ? Fields.optional(
                        in, from -> new Reply.Part(Fields.list(from, WireReader::smallNumber), from.optionalText()))
                : null;
    }

    static void nodes(WireWriter out, Reply reply) {
        if (reply instanceof Reply.Written written) {
            Values.stat(out.tag(14), written.stat());
            out.bool(written.created());
        } else if (reply instanceof Reply.Node node) {
            Values.stat(out.tag(15), node.stat());
            Fields.optional(out, node.content(), Values::content);
        } else if (reply instanceof Reply.Children children) {
            Values.stat(out.tag(16), children.stat());
            Fields.list(out, children.children(), Values::stat);
            out.optionalText(children.next());
        } else if (reply instanceof Reply.CellState cell) {
            Reply.CellLevel level = cell.level();
            boolean hasDisks = level != null || cell.replicas().stream().anyMatch(Reply.ReplicaState::diskLow);
            List<Reply.ReplicaHealth> health = level == null ? null : cell.health();
            int tag = health != null ? 47 : level != null ? 27 : hasDisks ? 25 : 17;
            Fields.list(out.tag(tag), cell.replicas(), ReplyFields::replica);
            out.number(cell.faultTolerance()).number(cell.sessions());
            out.number(cell.nodes()).number(cell.locks());
            if (hasDisks) {
                cell.replicas().forEach(each -> out.bool(each.diskLow()));
            }
            if (level != null) {
                out.number(level.level()).number(level.oldestVersion()).text(level.heldBack());
                Fields.list(
                        out,
                        level.members(),
                        (to, each) ->
                                to.number(each.id()).number(each.version()).text(each.refusal()));
                out.bool(level.closed());
            }
            if (health != null) {
                Fields.list(out, health, ReplyFields::health);
            }
        }
    }

    private static void health(WireWriter out, Reply.ReplicaHealth health) {
        Fields.list(
                out.number(health.id()).text(health.problem()).number(health.priority()),
                health.links(),
                (to, link) -> to.number(link.from()).bool(link.isHeard()).number(link.roundTripMs() + 1L));
    }

    static void descendants(WireWriter out, Reply.Descendants page) {
        Values.stat(out, page.stat());
        Fields.list(out, page.descendants(), (to, each) -> {
            Values.stat(to, each.stat());
            Fields.optional(to.bool(each.readable()), each.content(), Values::content);
        });
        out.optionalText(page.next());
    }

    static Reply.Descendants descendants(WireReader in) {
        return new Reply.Descendants(Values.stat(in), Fields.list(in, ReplyFields::descendant), in.optionalText());
    }

    private static Reply.Descendant descendant(WireReader in) {
        return new Reply.Descendant(Values.stat(in), in.bool(), Fields.optional(in, Values::content));
    }

    static Reply.SessionDetail sessionDetail(WireReader in, boolean hasPrincipal, boolean isPart) {
        return new Reply.SessionDetail(
                summary(in, hasPrincipal),
                Fields.list(in, Values::grant),
                Fields.list(in, WireReader::text),
                Fields.list(in, WireReader::text),
                Fields.list(in, HandleFields::state),
                part(in, isPart));
    }

    static Reply.SessionPage sessionPage(WireReader in, boolean hasPrincipal) {
        return new Reply.SessionPage(Fields.list(in, from -> summary(from, hasPrincipal)), in.optionalText());
    }

    private static void summary(WireWriter out, Reply.SessionSummary session, boolean hasPrincipal) {
        out.text(session.session()).text(session.client());
        out.number(session.leaseMs()).number(session.remainingMs());
        Fields.map(out, session.metadata());
        if (hasPrincipal) {
            out.optionalText(session.principal());
        }
    }

    private static Reply.SessionSummary summary(WireReader in, boolean hasPrincipal) {
        return new Reply.SessionSummary(
                in.text(),
                in.text(),
                in.number(),
                in.number(),
                Fields.map(in),
                hasPrincipal ? in.optionalText() : null);
    }

    static void usage(WireWriter out, Reply.UsagePage page) {
        Fields.list(
                out,
                page.uses(),
                (to, use) ->
                        to.text(use.quota()).text(use.kind()).text(use.name()).number(use.used()));
        Fields.list(out, page.principals(), WireWriter::text);
        out.optionalText(page.next());
    }

    static Reply.UsagePage usage(WireReader in) {
        return new Reply.UsagePage(
                Fields.list(in, from -> new Reply.Use(from.text(), from.text(), from.text(), from.number())),
                Fields.list(in, WireReader::text),
                in.optionalText());
    }

    static void acls(WireWriter out, Reply.AclPage page) {
        Fields.list(out.bool(page.closed()), page.rules(), Values::acls);
        Fields.list(out, page.nodes(), Values::acls);
        Fields.list(
                out, page.files(), (to, file) -> Fields.list(to.text(file.acl()), file.principals(), WireWriter::text));
        Fields.optional(out, page.next(), Fields::name);
    }

    static Reply.AclPage acls(WireReader in) {
        return new Reply.AclPage(
                in.bool(),
                Fields.list(in, Values::acls),
                Fields.list(in, Values::acls),
                Fields.list(in, from -> new Reply.AclFile(from.text(), Fields.list(from, WireReader::text))),
                Fields.optional(in, Fields::name));
    }

    static void holder(WireWriter out, Reply.Holder holder) {
        out.text(holder.session()).text(holder.client());
        Values.mode(out, holder.mode());
        out.number(holder.token()).number(holder.heldMs());
        out.text(new TracedNote(holder.note(), holder.trace()).toString());
    }

    static Reply.Holder holder(WireReader in) {
        String session = in.text();
        String client = in.text();
        LockMode mode = Values.mode(in);
        long token = in.number();
        long heldMs = in.number();
        TracedNote note = TracedNote.parse(in.text());
        return new Reply.Holder(session, client, mode, token, heldMs, note.note(), note.trace());
    }

    private static void waiter(WireWriter out, Reply.Waiter waiter) {
        out.text(waiter.session()).text(waiter.client());
        Values.mode(out, waiter.mode());
        out.number(waiter.waitedMs());
    }

    private static Reply.Waiter waiter(WireReader in) {
        return new Reply.Waiter(in.text(), in.text(), Values.mode(in), in.number());
    }

    private static void lock(WireWriter out, Reply.LockState lock, boolean hasParts) {
        out.text(lock.name());
        Fields.optional(out, lock.mode(), Values::mode);
        out.number(lock.lockGeneration());
        Fields.list(out, lock.holders(), ReplyFields::holder);
        Fields.list(out, lock.waiters(), ReplyFields::waiter);
        out.number(lock.delayRemainingMs());
        part(out, lock.part(), hasParts);
    }

    static Reply.LockPage lockPage(WireReader in, boolean hasParts) {
        return new Reply.LockPage(Fields.list(in, from -> lock(from, hasParts)), in.optionalText());
    }

    static Reply.LockState lock(WireReader in, boolean hasParts) {
        return new Reply.LockState(
                in.text(),
                Fields.optional(in, Values::mode),
                in.number(),
                Fields.list(in, ReplyFields::holder),
                Fields.list(in, ReplyFields::waiter),
                in.number(),
                part(in, hasParts));
    }

    private static void replica(WireWriter out, Reply.ReplicaState replica) {
        out.number(replica.id()).text(replica.host()).number(replica.http()).fixed64(replica.incarnation());
        out.text(replica.role()).bool(replica.reachable());
        out.number(replica.chosenSlot()).number(replica.appliedSlot());
        out.number(replica.lagSlots()).number(replica.lastHeardMs());
    }

    private static Reply.ReplicaState replica(WireReader in) {
        return new Reply.ReplicaState(
                in.smallNumber(),
                in.text(),
                in.smallNumber(),
                in.fixed64(),
                in.text(),
                in.bool(),
                in.number(),
                in.number(),
                in.number(),
                in.number());
    }

    static Reply.CellState cell(WireReader in) {
        return new Reply.CellState(
                Fields.list(in, ReplyFields::replica),
                (int) Math.max(Reply.CellState.UNKNOWN_TOLERANCE, Math.min(in.number(), Integer.MAX_VALUE)),
                in.smallNumber(),
                in.smallNumber(),
                in.smallNumber());
    }

    static Reply.CellState cellWithDisks(WireReader in) {
        Reply.CellState cell = cell(in);
        List<Reply.ReplicaState> replicas = cell.replicas().stream()
                .map(each -> each.withDiskLow(in.bool()))
                .toList();
        return new Reply.CellState(replicas, cell.faultTolerance(), cell.sessions(), cell.nodes(), cell.locks());
    }

    static Reply.CellState cellWithHealth(WireReader in) {
        return cellWithLevel(in).withHealth(Fields.list(in, ReplyFields::health));
    }

    private static Reply.ReplicaHealth health(WireReader in) {
        return new Reply.ReplicaHealth(
                in.smallNumber(),
                in.text(),
                in.smallNumber(),
                Fields.list(in, from -> new Reply.Link(from.smallNumber(), from.bool(), from.smallNumber() - 1)));
    }

    static Reply.CellState cellWithLevel(WireReader in) {
        return cellWithDisks(in)
                .withLevel(new Reply.CellLevel(
                        in.smallNumber(),
                        in.smallNumber(),
                        in.text(),
                        Fields.list(
                                in,
                                from -> new Reply.MemberVersion(from.smallNumber(), from.smallNumber(), from.text())),
                        in.bool()));
    }
}
