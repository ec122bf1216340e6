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
    private static final List<FileVersion.Change> CHANGES_BY_TAG =
            List.of(FileVersion.Change.CREATED, FileVersion.Change.WRITTEN, FileVersion.Change.DELETED);

    private static final List<RollbackStep.Action> ACTIONS_BY_TAG = List.of(
            RollbackStep.Action.CREATE,
            RollbackStep.Action.UPDATE,
            RollbackStep.Action.DELETE,
            RollbackStep.Action.KEEP);

    private HistoryFields() {}

    /** Writes a {@link HistoryRule}. */
    public static void rule(WireWriter out, HistoryRule rule) {
        Fields.name(out, rule.name());
        out.number(rule.versions()).number(rule.keepMs());
    }

    /** Reads what {@link #rule(WireWriter, HistoryRule)} has written. */
    public static HistoryRule rule(WireReader in) {
        return new HistoryRule(Fields.name(in), in.smallNumber(), in.number());
    }

    static void writeMoment(WireWriter out, Moment moment) {
        out.bool(moment.isTime()).number(moment.value());
    }

    static Moment readMoment(WireReader in) {
        return new Moment(in.bool(), in.number());
    }

    static void writeFileVersion(WireWriter out, FileVersion version) {
        Fields.name(out, version.name());
        Values.kind(out.tag(CHANGES_BY_TAG.indexOf(version.change())), version.kind());
        out.number(version.revision()).number(version.timeMs()).optionalText(version.principal());
        out.number(version.length()).fixed64(version.checksum());
        out.bool(version.isCurrent()).bool(version.hasPrevious());
    }

    static FileVersion readFileVersion(WireReader in) {
        return new FileVersion(
                Fields.name(in),
                readEnumByTag(CHANGES_BY_TAG, in),
                Values.kind(in),
                in.number(),
                in.number(),
                in.optionalText(),
                in.smallNumber(),
                in.fixed64(),
                in.bool(),
                in.bool());
    }

    static void writeVersionPage(WireWriter out, Reply.Versions page) {
        Fields.optional(out, page.rule(), HistoryFields::rule);
        Fields.list(out, page.versions(), HistoryFields::writeFileVersion);
        Fields.optional(out, page.next(), Values::position);
    }

    static Reply.Versions readVersionPage(WireReader in) {
        return new Reply.Versions(
                Fields.optional(in, HistoryFields::rule),
                Fields.list(in, HistoryFields::readFileVersion),
                Fields.optional(in, Values::position));
    }

    static void writeRollbackPlan(WireWriter out, Reply.RollbackPlan plan) {
        Fields.list(out, plan.steps(), HistoryFields::writeRollbackStep);
        out.number(plan.inFirst()).number(plan.changes()).number(plan.transactions());
    }

    static Reply.RollbackPlan readRollbackPlan(WireReader in) {
        return new Reply.RollbackPlan(
                Fields.list(in, HistoryFields::readRollbackStep), in.smallNumber(), in.smallNumber(), in.smallNumber());
    }

    private static void writeRollbackStep(WireWriter out, RollbackStep step) {
        Fields.name(out, step.name());
        Values.kind(out.tag(ACTIONS_BY_TAG.indexOf(step.action())), step.kind());
        Fields.optional(out.number(step.revision()), step.current(), Values::writeConditionVersion);
        Fields.optional(out, step.content(), Values::content);
    }

    private static RollbackStep readRollbackStep(WireReader in) {
        return new RollbackStep(
                Fields.name(in),
                readEnumByTag(ACTIONS_BY_TAG, in),
                Values.kind(in),
                in.number(),
                Fields.<Condition.Version>optional(in, Values::readConditionVersion),
                Fields.optional(in, Values::content));
    }

    private static <T> T readEnumByTag(List<T> all, WireReader in) {
        int index = in.tag();
        if (index >= all.size()) {
            throw new WireException("unknown change of a file: " + index);
        }
        return all.get(index);
    }
}
