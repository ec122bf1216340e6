package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.Node;
import io.lockservice.check.Check;
import io.lockservice.wire.Feature;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks ACLs (Burrows, section 2.3). ACLs are files, so clients read, watch and protect them like any other file. If the
 * file is missing, the ACL allows nobody.
 */
final class Permissions {
    private static final String DIRECTORY = "acl";

    /** Some editors put this invisible character at the beginning of a file. */
    private static final char BYTE_ORDER_MARK = '\ufeff';

    /** Java's replacement for bytes that are not valid UTF-8. */
    private static final char LOST = '\ufffd';

    /** How much heap the parsed ACLs may take together. */
    private static final int MAX_LISTED_BYTES = 6 << 20;

    private final State state;

    /** Parsed ACLs by name. Only looked up, never iterated. */
    private final Map<String, Listed> listed = new HashMap<>();

    private long listedBytes;

    /**
     * What an ACL file lists. Compared by content, because a transaction that is undone also resets the file's generation.
     */
    private record Listed(Content content, Set<String> principals) {
        long heapBytes() {
            return 800 + 3L * content.length() + 90L * principals.size();
        }
    }

    Permissions(State state) {
        this.state = state;
    }

    /**
     * Why the caller may not do {@code request}, which is the whole call or one operation of its transaction; null if it may.
     * Calls through a handle were checked when it was opened, except recursive deletions, which affect other nodes.
     */
    @Nullable
    Problem denied(Request request, ClientCall call) {
        if (call.handle() != null && !(request instanceof Request.DeleteNode delete && delete.recursive())) {
            return null;
        }
        return request instanceof Request.Write write
                ? denied(write, call.principal())
                : denied((Request.Read) request, call.principal());
    }

    private @Nullable Problem denied(Request.Write request, String principal) {
        if (request instanceof Request.Acquire acquire) {
            return denied(acquire.name(), Acl.Right.WRITE, principal);
        } else if (request instanceof Request.ForceRelease release) {
            return denied(release.name(), Acl.Right.CHANGE, principal);
        } else if (request instanceof Request.WriteFile write) {
            return denied(write.name(), Acl.Right.WRITE, principal);
        } else if (request instanceof Request.Register register) {
            return denied(register.name(), Acl.Right.WRITE, principal);
        } else if (request instanceof Request.MakeDirectory make) {
            return denied(make.name(), Acl.Right.WRITE, principal);
        } else if (request instanceof Request.SetAcl set) {
            return denied(set.name(), Acl.Right.CHANGE, principal);
        }
        if (request instanceof Request.OpenHandle open) {
            return openingDenied(open, principal);
        }
        if (request instanceof Request.Transaction transaction) {
            return guardsDenied(transaction, principal);
        }
        if (request instanceof Request.DeleteNode delete) {
            return deletionDenied(delete, principal);
        }
        // Anyone who knows the id of a session or a handle may use it, and a session may release what it holds.
        boolean isForEverybody = request instanceof Request.OpenSession
                || request instanceof Request.CloseSession
                || request instanceof Request.CloseHandle
                || request instanceof Request.Release;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(request));
    }

    /** A handle needs the rights for all its modes, to read for events, and to write if the node has to be created. */
    private @Nullable Problem openingDenied(Request.OpenHandle open, String principal) {
        EnumSet<Acl.Right> rights = EnumSet.noneOf(Acl.Right.class);
        for (HandleMode mode : open.modes()) {
            rights.add(
                    switch (mode) {
                        case READ -> Acl.Right.READ;
                        case WRITE, LOCK -> Acl.Right.WRITE;
                        case CHANGE_ACL -> Acl.Right.CHANGE;
                    });
        }
        if (!open.events().isEmpty()) {
            rights.add(Acl.Right.READ);
        }
        if (open.create() != null && state.namespace().find(open.name()) == null) {
            rights.add(Acl.Right.WRITE);
        }
        for (Acl.Right right : rights) {
            Problem problem = denied(open.name(), right, principal);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** The guards need the right to read their nodes. The operations are checked one by one. */
    private @Nullable Problem guardsDenied(Request.Transaction transaction, String principal) {
        for (Request.Guard guard : transaction.guards()) {
            Problem problem = denied(guard, principal);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private @Nullable Problem denied(Request.Guard guard, String principal) {
        if (guard instanceof Request.Guard.Exists exists) {
            return mayNotSee(exists.name(), principal);
        } else if (guard instanceof Request.Guard.Version version) {
            return mayNotSee(version.name(), principal);
        }
        boolean isForEverybody = guard instanceof Request.Guard.Valid
                || guard instanceof Request.Guard.Alive
                || guard instanceof Request.Guard.Epoch;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(guard));
    }

    /** A deletion needs the right to write every node that would be deleted. */
    private @Nullable Problem deletionDenied(Request.DeleteNode delete, String principal) {
        if (!delete.recursive()) {
            return denied(delete.name(), Acl.Right.WRITE, principal);
        }
        for (Name each : state.namespace().subtree(delete.name())) {
            Problem problem = denied(each, Acl.Right.WRITE, principal);
            Name directory = each.parent();
            if (problem != null && directory != null && !each.equals(delete.name()) && !maySee(directory, principal)) {
                return new Problem(
                        ProblemCode.PERMISSION_DENIED,
                        "'" + principal + "' may not write all that is below '" + delete.name()
                                + "'; ask whoever may read what is there");
            }
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private @Nullable Problem denied(Request.Read request, String principal) {
        if (request instanceof Request.ReadFile read) {
            return mayNotSee(read.name(), principal);
        } else if (request instanceof Request.GetStat get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.ListChildren list) {
            return mayNotSee(list.name(), principal);
        } else if (request instanceof Request.GetLock get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.GetAcl get) {
            return mayNotSee(get.name(), principal);
        } else if (request instanceof Request.ReadEvents read) {
            return mayNotSee(read.name(), principal);
        } else if (request instanceof Request.TestAcl test) {
            // Callers can find out their own rights by using them.
            return test.principal().equals(principal) ? null : mayNotSee(test.name(), principal);
        }
        // A list of locks leaves out what the caller may not read. The replica answers the last two itself.
        boolean isForEverybody = request instanceof Request.ListLocks
                || request instanceof Request.CheckSequencer
                || request instanceof Request.GetSession
                || request instanceof Request.ListSessions
                || request instanceof Request.Cached
                || request instanceof Request.GetCell;
        return isForEverybody ? null : new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(request));
    }

    private @Nullable Problem mayNotSee(Name name, String principal) {
        return denied(name, Acl.Right.READ, principal);
    }

    /** Whether {@code principal} may read the node or, if it is gone, the nearest node above it. */
    boolean maySee(Name name, String principal) {
        return mayNotSee(name, principal) == null;
    }

    /** Whether {@code principal} may read the event's node, if it has one. */
    boolean maySee(Event event, String principal) {
        return event.name() == null || maySee(new Name(event.name()), principal);
    }

    /** The node or, if it does not exist, the nearest one above it, whose ACLs it would inherit. */
    private Node nearest(Name name) {
        Node node = state.namespace().find(name);
        if (node != null) {
            return node;
        }
        Name above = name.parent();
        return above == null ? state.namespace().at(state.namespace().root()) : nearest(above);
    }

    /**
     * The sessions that {@code principal} may list: its own, or all. Whether an anonymous caller may list any is for the
     * replica to decide that receives the request, for only that one knows whether the cell is open to all.
     */
    static Predicate<String> listedFor(String principal) {
        return principal.equals(ClientCall.ANONYMOUS) || ClientCall.isOperator(principal)
                ? session -> true
                : SessionOwner.isOf(principal);
    }

    /** What the principal of {@code test} may do, as far as ACLs decide it. */
    Reply.Rights rights(Request.TestAcl test) {
        Node node = nearest(test.name());
        return new Reply.Rights(
                right(node, Acl.Right.READ, test),
                right(node, Acl.Right.WRITE, test),
                right(node, Acl.Right.CHANGE, test));
    }

    private Reply.Right right(Node node, Acl.Right right, Request.TestAcl test) {
        String acl = test.acl() == null ? node.acl().of(right) : test.acl();
        return new Reply.Right(acl == null || principals(acl).contains(test.principal()), acl);
    }

    private @Nullable Problem denied(Name name, Acl.Right right, String principal) {
        return state.namespace().isAnyRestricted() ? denied(nearest(name), right, principal) : null;
    }

    /** In commands, only those of {@link Feature#OWNERS} have operators as principals. */
    private @Nullable Problem denied(Node node, Acl.Right right, String principal) {
        String acl = node.acl().of(right);
        if (acl == null || ClientCall.isOperator(principal) || principals(acl).contains(principal)) {
            return null;
        }
        if (right == Acl.Right.READ && principal.equals(ClientCall.REPLICA)) {
            return null;
        }
        return new Problem(
                ProblemCode.PERMISSION_DENIED,
                "'" + principal + "' is not listed in the ACL '" + acl + "' that '" + node.name()
                        + "' names for those who may " + right.name().toLowerCase(Locale.ROOT)
                        + "; " + remedy(acl));
    }

    /** What the caller can do. In a file that is not plain UTF-8, an editor may show a name that the cell reads differently. */
    private String remedy(String acl) {
        boolean isPlain = principals(acl).stream()
                .allMatch(listed -> listed.chars().noneMatch(c -> c == BYTE_ORDER_MARK || c == LOST || c == 0));
        return isPlain
                ? "ask whoever may write the file '" + fileOf(acl) + "'"
                : "the file '" + fileOf(acl) + "' is not plain UTF-8: save it as UTF-8 without a byte-order mark";
    }

    private Set<String> principals(String acl) {
        Node file = state.namespace().find(fileOf(acl));
        if (file == null || file.isDirectory()) {
            return Set.of();
        }
        Listed known = listed.get(acl);
        if (known == null || !known.content().equals(file.content())) {
            known = new Listed(file.content(), new LinkedHashSet<>());
            String text = new String(file.content().bytes(), StandardCharsets.UTF_8);
            text.lines().map(String::strip).filter(line -> !line.isEmpty()).forEach(known.principals()::add);
            remember(acl, known);
        }
        return known.principals();
    }

    private void remember(String acl, Listed known) {
        if (listedBytes + known.heapBytes() > MAX_LISTED_BYTES) {
            listed.clear();
            listedBytes = 0;
        }
        Listed before = listed.put(acl, known);
        listedBytes += known.heapBytes() - (before == null ? 0 : before.heapBytes());
    }

    private Name fileOf(String acl) {
        return state.namespace().root().child(DIRECTORY).child(acl);
    }
}
