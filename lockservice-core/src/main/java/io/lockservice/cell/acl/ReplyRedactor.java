package io.lockservice.cell.acl;

import io.lockservice.api.Grant;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import java.util.List;
import java.util.function.Function;

/**
 * Removes from a reply what the caller may not see: the checksum, sizes and authors of nodes that it may not read, and the names
 * of such nodes in what a session has and in a deadlock. The rest of a stat is visible to all who may read the directory or
 * write the node.
 */
public final class ReplyRedactor {
    private final Rights rights;
    private final String principal;

    public ReplyRedactor(Rights rights, String principal) {
        this.rights = rights;
        this.principal = principal;
    }

    public Reply of(Reply reply) {
        if (reply instanceof Reply.Children list) {
            return new Reply.Children(
                    list.stat(), list.children().stream().map(this::of).toList(), list.next());
        } else if (reply instanceof Reply.EventPage page && !Permissions.mayRunCell(principal)) {
            // Everybody sees that a session has expired, but only operators see the sessions of others.
            List<Event> events = page.events().stream()
                    .map(each -> each.name() == null ? each.withoutNames() : each)
                    .toList();
            return new Reply.EventPage(events, page.end(), page.complete());
        } else if (reply instanceof Reply.Written written && showsMore(written)) {
            return new Reply.Written(of(written.stat()), written.created());
        } else if (reply instanceof Reply.Transacted done) {
            return new Reply.Transacted(
                    done.succeeded(), done.results().stream().map(this::of).toList());
        } else if (reply instanceof Reply.HandleOpened opened) {
            return new Reply.HandleOpened(opened.handle(), opened.created(), of(opened.stat()));
        } else if (reply instanceof Reply.SessionDetail session) {
            return new Reply.SessionDetail(
                    session.session(),
                    readable(session.locks(), Grant::name),
                    readable(session.waiting(), name -> name),
                    readable(session.ephemerals(), name -> name),
                    readable(session.handles(), Reply.HandleState::name),
                    session.part());
        } else if (reply instanceof Reply.KeptAlive kept && !kept.events().isEmpty()) {
            return new Reply.KeptAlive(
                    kept.leaseMs(),
                    kept.remainingMs(),
                    kept.events().stream().map(this::of).toList(),
                    kept.waitedMs());
        } else if (reply instanceof Reply.Failed failed) {
            Problem problem = failed.problem();
            return new Reply.Failed(new Problem(problem.code(), problem.detail(), of(problem.extras())));
        }
        return reply;
    }

    /** The reply to any other write describes only what the caller has sent. */
    private static boolean showsMore(Reply.Written written) {
        return written.stat().ledger() != null
                || (!written.created() && written.stat().kind() == NodeKind.DIRECTORY);
    }

    private Problem.Extras of(Problem.Extras extras) {
        if (extras instanceof Problem.Current current && current.stat() != null) {
            return new Problem.Current(of(current.stat()));
        }
        if (extras instanceof Problem.Cycle cycle) {
            return new Problem.Cycle(readable(cycle.cycle(), Problem.Waiting::name));
        }
        return extras instanceof Problem.InOperation operation
                ? new Problem.InOperation(operation.index(), of(operation.extras()))
                : extras;
    }

    private <T> List<T> readable(List<T> all, Function<T, String> name) {
        return all.stream()
                .filter(each -> rights.maySee(new Name(name.apply(each)), principal))
                .toList();
    }

    /** A handle also asks for the events of its node's children, which can have other ACLs. */
    private SessionEvent of(SessionEvent event) {
        Event told = event.notice() instanceof SessionEvent.Happened happened ? happened.event() : null;
        if (told == null || rights.maySee(told, principal)) {
            return event;
        }
        Stat stat = told.stat();
        Event shown = (stat == null ? told : told.withStat(stat.withoutContent())).withoutNames();
        return new SessionEvent(event.seq(), new SessionEvent.Happened(shown));
    }

    private Stat of(Stat stat) {
        return rights.maySee(new Name(stat.name()), principal) ? stat : stat.withoutContent();
    }
}
