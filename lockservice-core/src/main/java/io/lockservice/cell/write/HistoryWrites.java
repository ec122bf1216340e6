package io.lockservice.cell.write;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.HistoryRules;
import io.lockservice.cell.history.RevisionAndTime;
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Node;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/** Sets and removes the rules of the history, and erases the history of a file. */
final class HistoryWrites {
    private final State state;
    private final History history;

    HistoryWrites(State state) {
        this.state = state;
        history = state.history();
    }

    Reply setRule(HistoryRule rule, Change change) {
        Problem obstacle = whyNot(rule);
        if (obstacle == null) {
            obstacle = finishOldRule(rule.name(), rule);
        }
        if (obstacle != null) {
            return new Reply.Failed(obstacle);
        }
        RevisionAndTime now = touch(change);
        history.begin(now);
        history.setRule(rule, now);
        return new Reply.Done();
    }

    private @Nullable Problem whyNot(HistoryRule rule) {
        Name name = rule.name();
        if (!HistoryRules.canKeep(name)) {
            return Problem.badField("name", "services and znodes keep no history; choose another directory");
        } else if (rule.versions() > HistoryRule.MAX_VERSIONS) {
            return Problem.badField(
                    "versions", "a file keeps at most " + HistoryRule.MAX_VERSIONS + " versions; give fewer");
        } else if (history.rules().has(name)) {
            return null;
        } else if (history.rules().size() >= HistoryRules.MAX) {
            return Problem.badField(
                    "name",
                    "a cell has at most " + HistoryRules.MAX
                            + " history rules; remove one, or set the rule for a directory above");
        }
        return state.namespace().find(name) == null ? Problem.noSuchNode(name) : null;
    }

    Reply removeRule(Name name, Change change) {
        if (!history.rules().has(name)) {
            return new Reply.Failed(new Problem(
                    ProblemCode.NOT_FOUND,
                    "there is no history rule for '" + name + "'; lockctl history rules lists them"));
        }
        Name above = name.parent();
        Problem obstacle =
                finishOldRule(name, above == null ? null : history.rules().ruleFor(above));
        if (obstacle != null) {
            return new Reply.Failed(obstacle);
        }
        history.removeRule(name, touch(change));
        return new Reply.Done();
    }

    /** Drops what the old rule no longer keeps, if the next one would make it readable again. Returns why that must wait, or null. */
    private @Nullable Problem finishOldRule(Name name, @Nullable HistoryRule next) {
        HistoryRule old = history.rules().ruleFor(name);
        boolean keepsMore = next != null
                && next.versions() > 0
                && (old == null
                        || next.versions() > old.versions()
                        || (old.keepMs() > 0 && (next.keepMs() == 0 || next.keepMs() > old.keepMs())));
        return !keepsMore || !state.has(Feature.HISTORY_NOTES) || history.dropBeyondRules(name, state.timeMs())
                ? null
                : Problem.badField(
                        "name",
                        "the cell is still dropping the versions that '" + name
                                + "' no longer keeps; try again in a minute");
    }

    /** Refuses a name that can only be a mistake, so that nobody believes that a password is gone when it is not. */
    Reply erase(Name name, Change change) {
        Node node = state.namespace().find(name);
        boolean isDirectory =
                node == null ? !history.versions().namesBelow(name).isEmpty() : node.isDirectory();
        boolean wasFile = history.versions().of(name).stream()
                .anyMatch(past -> past.version().content().length() > 0);
        if (isDirectory && !wasFile) {
            return new Reply.Failed(new Problem(
                    ProblemCode.NOT_A_FILE,
                    "'" + name
                            + "' is a directory; erase each file by its name, or let the directory keep 0 versions"));
        } else if (node == null && history.versions().of(name).isEmpty()) {
            return new Reply.Failed(new Problem(
                    ProblemCode.NO_SUCH_NODE,
                    "there is no file '" + name + "', and it has no history; check the name"));
        }
        change.touch();
        history.erase(name);
        return new Reply.Done();
    }

    private static RevisionAndTime touch(Change change) {
        change.touch();
        return new RevisionAndTime(change.revision(), change.timeMs());
    }
}
