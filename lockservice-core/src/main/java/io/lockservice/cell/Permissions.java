package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Span;
import io.lockservice.check.Check;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says which {@link Rights} a request needs, and checks them. */
final class Permissions {
    private final State state;
    private final Rights rights;
    private final Possessions possessions;
    private final Edits edits;

    Permissions(State state, Rights rights) {
        this.state = state;
        this.rights = rights;
        possessions = new Possessions(state, rights);
        edits = new Edits(state);
    }

    /**
     * Why the caller may not do {@code request}, which is the whole call or one operation of its transaction; null if it may. The ACLs
     * for calls through a handle were checked when it was opened, except for those that affect other nodes.
     */
    @Nullable
    Problem denied(Request request, ClientCall call) {
        if (request instanceof Request.Write write) {
            return denied(write, call);
        }
        return call.handle() == null ? denied((Request.Read) request, call.principal()) : null;
    }

    private @Nullable Problem denied(Request.Write request, ClientCall call) {
        if (request instanceof Request.Acquire || request instanceof Request.WriteFile) {
            return changeDenied(((Request.OfNode) request).name(), Acl.Right.WRITE, call);
        } else if (request instanceof Request.Register
                || request instanceof Request.Edit
                || request instanceof Request.MakeDirectory) {
            return aclDenied(((Request.OfNode) request).name(), Acl.Right.WRITE, call);
        } else if (request instanceof Request.ForceRelease release) {
            return aclDenied(release.name(), Acl.Right.CHANGE, call);
        } else if (request instanceof Request.SetAcl set) {
            return settingDenied(set, call);
        } else if (request instanceof Request.OpenHandle open) {
            return openingDenied(open, call.principal());
        } else if (request instanceof Request.Transaction transaction) {
            Problem problem = guardsDenied(transaction, call.principal());
            return problem == null && rights.isGuarded(call.principal()) ? branchesDenied(transaction, call) : problem;
        } else if (request instanceof Request.DeleteNode delete) {
            return deletionDenied(delete, call);
        } else if (request instanceof Request.Govern) {
            return operatorsOnly(call.principal());
        }
        // Anyone who knows the id of a session or a handle may use it, and a session may release what it holds.
        boolean isForEverybody = request instanceof Request.OpenSession
                || request instanceof Request.CloseSession
                || request instanceof Request.CloseHandle
                || request instanceof Request.Release;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(request));
    }

    private @Nullable Problem aclDenied(Name name, Acl.Right right, ClientCall call) {
        return call.handle() == null ? rights.denied(name, right, call.principal()) : null;
    }

    private @Nullable Problem changeDenied(Name name, Acl.Right right, ClientCall call) {
        Problem problem = aclDenied(name, right, call);
        return problem == null ? possessions.changeDenied(name, call) : problem;
    }

    /** Whether an anonymous caller counts as an operator is for the replica to decide that receives the request. */
    private static @Nullable Problem operatorsOnly(String principal) {
        return mayRunCell(principal)
                ? null
                : new Problem(ProblemCode.PERMISSION_DENIED, "only operators may do this; ask one");
    }

    static boolean mayRunCell(String principal) {
        return principal.equals(ClientCall.ANONYMOUS) || ClientCall.isOperator(principal);
    }

    /** A handle needs the rights for all its modes, to read for events, and to write if it may create the node or make it stay. */
    private @Nullable Problem openingDenied(Request.OpenHandle open, String principal) {
        EnumSet<Acl.Right> needed = EnumSet.noneOf(Acl.Right.class);
        for (HandleMode mode : open.modes()) {
            needed.add(
                    switch (mode) {
                        case READ -> Acl.Right.READ;
                        case WRITE, LOCK -> Acl.Right.WRITE;
                        case CHANGE_ACL -> Acl.Right.CHANGE;
                    });
        }
        if (!open.events().isEmpty()) {
            needed.add(Acl.Right.READ);
        }
        Node node = state.namespace().find(open.name());
        if (open.create() != null && (node == null || (node.ephemeral() && rights.isGuarded(principal)))) {
            needed.add(Acl.Right.WRITE);
        }
        return first(needed, right -> rights.denied(open.name(), right, principal));
    }

    /** The leader cannot know which branch will run, so clients drop their copies of what either one writes. That needs the right. */
    private @Nullable Problem branchesDenied(Request.Transaction transaction, ClientCall call) {
        for (List<Request> branch : List.of(transaction.then(), transaction.otherwise())) {
            for (int i = 0; i < branch.size(); i++) {
                Request each = edits.numbered(branch.get(i));
                boolean isGivenBack = each instanceof Request.Release release && mayHaveLock(release.name(), call);
                Problem problem = each instanceof Request.Write && each instanceof Request.OfNode of && !isGivenBack
                        ? rights.denied(of.name(), Acl.Right.WRITE, call.principal())
                        : null;
                if (problem != null) {
                    return Problem.inOperation(i, problem);
                }
            }
        }
        return null;
    }

    /** A release needs no right. But a session without one has nothing to release, unless it has that already or uses a handle. */
    boolean mayHaveLock(Name name, ClientCall call) {
        String session = call.session();
        return session == null
                || rights.has(name, Acl.Right.WRITE, call.principal())
                || state.sessions().of(session).held().contains(name)
                || state.sessions().of(session).waiting().contains(name)
                || state.handles().mayLock(session, state.namespace().find(name));
    }

    /** The guards need the right to read their nodes. The operations are checked one by one. */
    private @Nullable Problem guardsDenied(Request.Transaction transaction, String principal) {
        return first(transaction.guards(), guard -> denied(guard, principal));
    }

    private @Nullable Problem denied(Request.Guard guard, String principal) {
        if (guard instanceof Request.Guard.Exists exists) {
            return mayNotSee(exists.name(), principal);
        } else if (guard instanceof Request.Guard.Version version) {
            return mayNotSee(version.name(), principal);
        }
        boolean isForEverybody = guard instanceof Request.Guard.Valid
                || guard instanceof Request.Guard.Alive
                || guard instanceof Request.Guard.Turn
                || guard instanceof Request.Guard.Epoch;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(guard));
    }

    private @Nullable Problem deletionDenied(Request.DeleteNode delete, ClientCall call) {
        Name top = delete.name();
        Problem problem = delete.recursive()
                ? rights.denied(top, Acl.Right.WRITE, call.principal())
                : aclDenied(top, Acl.Right.WRITE, call);
        if (problem == null) {
            problem = possessions.deletionDenied(top, call);
        }
        return problem == null ? deniedBelow(delete, call) : problem;
    }

    private @Nullable Problem settingDenied(Request.SetAcl set, ClientCall call) {
        Problem problem = changeDenied(set.name(), Acl.Right.CHANGE, call);
        return problem == null ? deniedBelow(set, call) : problem;
    }

    /** {@link TreeWrites} checks a large tree, unless the request is a part of a transaction. */
    private @Nullable Problem deniedBelow(Request request, ClientCall call) {
        Span span = Span.of(request);
        return span == null
                        || (request.equals(call.request()) && state.unfinished().isLarge(span))
                ? null
                : deniedBelow(request, state.namespace().lastIn(span, null, Integer.MAX_VALUE), call);
    }

    /** Why the caller may not do a recursive deletion or setting of ACLs to one of these nodes below its top; null if it may. */
    @Nullable
    Problem deniedBelow(Request request, List<Name> names, ClientCall call) {
        Name top = ((Request.OfNode) request).name();
        return request instanceof Request.SetAcl
                ? deniedBelow(
                        top, AclWrites.reached(top, names, state), Acl.Right.CHANGE, call, possessions::changeDenied)
                : deniedBelow(top, names, Acl.Right.WRITE, call, possessions::deletionDenied);
    }

    private @Nullable Problem deniedBelow(
            Name top,
            List<Name> tree,
            Acl.Right right,
            ClientCall call,
            BiFunction<Name, ClientCall, @Nullable Problem> further) {
        String principal = call.principal();
        return first(tree, each -> {
            Problem problem = rights.has(each, right, principal)
                    ? further.apply(each, call)
                    : rights.denied(each, right, principal);
            return problem == null || mayFind(each, top, principal)
                    ? problem
                    : new Problem(
                            ProblemCode.PERMISSION_DENIED,
                            "'" + principal + "' may not " + right.name().toLowerCase(Locale.ROOT)
                                    + " all that is below '" + top + "'; ask whoever may read what is there");
        });
    }

    /** Whether the principal can find a name by listing the directories from {@code top} down. */
    private boolean mayFind(Name name, Name top, String principal) {
        Name directory = name.parent();
        return name.equals(top)
                || directory == null
                || (rights.maySee(directory, principal) && mayFind(directory, top, principal));
    }

    private @Nullable Problem denied(Request.Read request, String principal) {
        if (request instanceof Request.ReadFile read) {
            return mayNotSee(read.name(), principal);
        } else if (request instanceof Request.GetStat get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.ListChildren list) {
            return mayNotSee(list.name(), principal);
        } else if (request instanceof Request.ListDescendants list) {
            return mayNotSee(list.name(), principal);
        } else if (request instanceof Request.Expect expect) {
            return mayNotSee(expect.name(), principal);
        } else if (request instanceof Request.GetLock get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.GetAcl get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.ReadEvents read) {
            return mayNotSee(read.name(), principal);
        } else if (request instanceof Request.TestAcl test) {
            // Callers can find out their own rights by using them.
            return test.principal().equals(principal)
                    ? null
                    : first(
                            Stream.concat(Stream.of(test.name()), rights.filesFor(test))
                                    .toList(),
                            name -> mayNotSee(name, principal));
        } else if (request instanceof Request.CheckAcls) {
            return operatorsOnly(principal);
        }
        // A list of locks leaves out what the caller may not read. The replica answers the last three itself.
        boolean isForEverybody = request instanceof Request.ListLocks
                || request instanceof Request.CheckSequencer
                || request instanceof Request.GetSession
                || request instanceof Request.ListSessions
                || request instanceof Request.GetUsage
                || request instanceof Request.Cached
                || request instanceof Request.GetCell;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(request));
    }

    private @Nullable Problem mayNotSee(Name name, String principal) {
        return rights.denied(name, Acl.Right.READ, principal);
    }

    private static <T> @Nullable Problem first(Iterable<T> all, Function<T, @Nullable Problem> check) {
        for (T each : all) {
            Problem problem = check.apply(each);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** The ids of the sessions that {@code caller} gets for {@code request}: operators those of anybody, others only their own. */
    static Predicate<String> listedFor(Request.ListSessions request, String caller) {
        Predicate<String> mayList = mayRunCell(caller) ? session -> true : SessionOwner.isOf(caller);
        if (request.principal() == null) {
            return mayList;
        }
        String end = SessionOwner.endFor(request.principal());
        return mayList.and(session -> SessionOwner.of(session).equals(end));
    }
}
