package io.lockservice.api.codec;

import io.lockservice.api.Condition;
import io.lockservice.api.Reply;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.List;

/** Encodes and decodes the fields of the requests and replies about the history of files. */
public final class HistoryFields {
    /** The kinds of changes in the order of their tags: each is encoded as its index in this list. */
    private static final List<FileVersion.Change> CHANGES =
            List.of(FileVersion.Change.CREATED, FileVersion.Change.WRITTEN, FileVersion.Change.DELETED);

    private static final List<RollbackStep.Action> ACTIONS = List.of(
            RollbackStep.Action.CREATE,
            RollbackStep.Action.UPDATE,
            RollbackStep.Action.DELETE,
            RollbackStep.Action.KEEP);

    private HistoryFields() {}

    /** Writes a rule. */
    public static void rule(WireWriter out, HistoryRule rule) {
        Fields.name(out, rule.name());
        out.number(rule.versions()).number(rule.keepMs());
    }

    /** Reads what {@link #rule(WireWriter, HistoryRule)} has written. */
    public static HistoryRule rule(WireReader in) {
        return new HistoryRule(Fields.name(in), in.smallNumber(), in.number());
    }

    static void moment(WireWriter out, Moment moment) {
        out.bool(moment.isTime()).number(moment.value());
    }

    static Moment moment(WireReader in) {
        return new Moment(in.bool(), in.number());
    }

    static void version(WireWriter out, FileVersion version) {
        Fields.name(out, version.name());
        Values.kind(out.tag(CHANGES.indexOf(version.change())), version.kind());
        out.number(version.revision()).number(version.timeMs()).optionalText(version.principal());
        out.number(version.length()).fixed64(version.checksum());
        out.bool(version.isCurrent()).bool(version.hasPrevious());
    }

    static FileVersion version(WireReader in) {
        return new FileVersion(
                Fields.name(in),
                readConstant(CHANGES, in),
                Values.kind(in),
                in.number(),
                in.number(),
                in.optionalText(),
                in.smallNumber(),
                in.fixed64(),
                in.bool(),
                in.bool());
    }

    static void versions(WireWriter out, Reply.Versions page) {
        Fields.optional(out, page.rule(), HistoryFields::rule);
        Fields.list(out, page.versions(), HistoryFields::version);
        Fields.optional(out, page.next(), Values::position);
    }

    static Reply.Versions versions(WireReader in) {
        return new Reply.Versions(
                Fields.optional(in, HistoryFields::rule),
                Fields.list(in, HistoryFields::version),
                Fields.optional(in, Values::position));
    }

    static void plan(WireWriter out, Reply.RollbackPlan plan) {
        Fields.list(out, plan.steps(), HistoryFields::step);
        out.number(plan.inFirst()).number(plan.changes()).number(plan.transactions());
    }

    static Reply.RollbackPlan plan(WireReader in) {
        return new Reply.RollbackPlan(
                Fields.list(in, HistoryFields::step), in.smallNumber(), in.smallNumber(), in.smallNumber());
    }

    private static void step(WireWriter out, RollbackStep step) {
        Fields.name(out, step.name());
        Values.kind(out.tag(ACTIONS.indexOf(step.action())), step.kind());
        Fields.optional(out.number(step.revision()), step.current(), Values::version);
        Fields.optional(out, step.content(), Values::content);
    }

    private static RollbackStep step(WireReader in) {
        return new RollbackStep(
                Fields.name(in),
                readConstant(ACTIONS, in),
                Values.kind(in),
                in.number(),
                Fields.<Condition.Version>optional(in, Values::version),
                Fields.optional(in, Values::content));
    }

    private static <T> T readConstant(List<T> all, WireReader in) {
        int index = in.tag();
        if (index >= all.size()) {
            throw new WireException("unknown change of a file: " + index);
        }
        return all.get(index);
    }
}
