package io.lockservice.cell;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.cell.table.Acl;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.Belongings;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Span;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which calls depend on a node that is still {@link Changing}. They wait at the leader, so each large change seems to happen at one
 * moment, and all other calls get the same reply before and after it. No command depends on these answers, so any version may correct them.
 */
final class Conflicts {
    /** How many of a session's nodes are examined for one call. The leader checks many waiting calls in a step. */
    private static final int MOST_OF_A_SESSION = 1_000;

    private final State state;
    private final AclFiles aclFiles;
    private final Changing changing;
    private final HeldBack heldBack;
    private final Edits edits;

    Conflicts(State state, AclFiles aclFiles) {
        this.state = state;
        this.aclFiles = aclFiles;
        changing = new Changing(state);
        heldBack = new HeldBack(state);
        edits = new Edits(state);
    }

    /** See {@link StateMachine#holdsBack}. */
    boolean holds(ClientCall call) {
        Request request = call.request();
        boolean isLogged = request instanceof Request.Write
                && !(request instanceof Request.Transaction transaction && transaction.onlyReads());
        if (isLogged && heldBack.holds(call)) {
            // Its command would do nothing.
            return true;
        }
        return state.unfinished().changeCount() > 0
                && (holds(request, call)
                        || hasKeyOfATree(call)
                        || (call.sequencer() != null && holds(call.sequencer())));
    }

    /** The cell stores the outcome of a recursive request only with its last piece. */
    private boolean hasKeyOfATree(ClientCall call) {
        ClientCall.Idempotency own = call.idempotency();
        return own != null
                && state.trees().all().stream()
                        .map(tree -> tree.command().call())
                        .anyMatch(other -> other.idempotency() != null
                                && other.idempotency().key().equals(own.key())
                                && Repeats.scope(other).equals(Repeats.scope(call)));
    }

    /** See {@link StateMachine#holdsBackEndOf}. */
    boolean holdsEndOf(String session) {
        return state.sessions().ended().size() > 0
                && state.sessions().isAlive(session)
                && state.handles().namesOf(session).stream()
                        .limit(MOST_OF_A_SESSION)
                        .anyMatch(name -> keepsLockOfOthers(name, session));
    }

    /** An ephemeral file survives its owner if somebody has it open, and then stays for as long as its lock is in use. */
    private boolean keepsLockOfOthers(Name name, String session) {
        if (!changing.hasEndedOwner(name)) {
            return false;
        }
        Lock lock = state.namespace().at(name).lock();
        return Stream.concat(
                        lock.holders().stream().map(Lock.Hold::session),
                        lock.queue().stream().map(Lock.Waiting::session))
                .anyMatch(user -> !user.equals(session) && state.sessions().isAlive(user));
    }

    /** {@code request} is that of the call, or one of its parts. */
    private boolean holds(Request request, ClientCall call) {
        if (request instanceof Request.Transaction all) {
            return all.guards().stream().anyMatch(guard -> holds(guard, call))
                    || all.operations().anyMatch(each -> holds(each, call));
        } else if (request instanceof Request.OfNode of) {
            return dependsOnNode(((Request.OfNode) edits.numbered(request)).name(), request, call)
                    || dependsOnOthers(of.name(), request, call);
        } else if (request instanceof Request.Cached cached) {
            return holds(cached.read(), call);
        } else if (request instanceof Request.OpenHandle open) {
            // It closes a handle that has the same id.
            return dependsOnNode(open.name(), request, call) || holds(new Request.CloseHandle(open.handle()), call);
        } else if (request instanceof Request.SetAclRule set) {
            return dependsOnNode(AclRules.homeOf(set.rule().name()), request, call);
        } else if (request instanceof Request.TestAcl test) {
            return dependsOnNode(test.name(), request, call) || changing.isIn(changing.aclFiles());
        } else if (request instanceof Request.ListLocks list) {
            return changing.isLockIn(Span.below(list.prefix())) || changing.mayGo(list.prefix()) || mayLoseAnyAclFile();
        } else if (request instanceof Request.CheckSequencer check) {
            return holds(check.sequencer());
        } else if (request instanceof Request.GetSession get) {
            return state.sessions().isAlive(get.session()) && (holdsReadOf(get.session()) || mayLoseAnyAclFile());
        } else if (request instanceof Request.CloseSession close) {
            return close.afterMs() == 0 && holdsEndOf(close.session());
        } else if (request instanceof Request.CloseHandle close) {
            Handle handle = state.handles().find(close.handle());
            return handle != null && changing.hasEndedOwner(handle.name());
        }
        boolean dependsOnNoNode = request instanceof Request.ReadEvents // Events show the pieces.
                || request instanceof Request.ListSessions
                || request instanceof Request.OpenSession
                || request instanceof Request.KeepAlive
                || request instanceof Request.RemoveAclRule
                || request instanceof Request.Administer
                || request instanceof Request.GetUsage
                || request instanceof Request.GetCell;
        // CheckAcls and CloseCell concern the whole cell. For any new request, too, waiting is the safe answer.
        return !dependsOnNoNode;
    }

    private boolean holds(Request.Guard guard, ClientCall call) {
        if (guard instanceof Request.Guard.Exists exists) {
            return holds(new Request.GetStat(exists.name(), false), call);
        } else if (guard instanceof Request.Guard.Version version) {
            return holds(new Request.GetStat(version.name(), false), call);
        }
        return guard instanceof Request.Guard.Valid valid && holds(valid.sequencer());
    }

    private boolean holds(Sequencer sequencer) {
        Name name = new Name(sequencer.name());
        return changing.isLockOf(name) || changing.mayGo(name);
    }

    private boolean holdsReadOf(String session) {
        Belongings has = state.sessions().of(session);
        int size = state.handles().countOf(session)
                + has.all().stream().mapToInt(Set::size).sum();
        return size > MOST_OF_A_SESSION
                || has.waiting().stream().anyMatch(changing::isLockOf)
                || has.all().stream().flatMap(names -> names.stream()).anyMatch(changing::mayGo)
                || state.trees().all().stream()
                        .map(Trees.Tree::span)
                        .anyMatch(span -> has.hasAnyIn(span)
                                || span.coversAny(state.handles().namesOf(session)))
                || state.handles().namesOf(session).stream().anyMatch(this::mayGetOtherAcls);
    }

    /** A request about a name depends on its node, on the files of its ACLs, and on the directories in which the node would be created. */
    private boolean dependsOnNode(Name name, Request request, ClientCall call) {
        if (changing.isNode(name) || mayLoseFiles(state.aclOf(name))) {
            return true;
        }
        // An earlier operation of a transaction may delete the node.
        if (state.namespace().find(name) != null && !(call.request() instanceof Request.Transaction)) {
            return false;
        }
        for (Name at = name.parent(); at != null; at = at.parent()) {
            Node above = state.namespace().find(at);
            if (above != null && !above.ephemeral()) {
                break;
            } else if (above != null && matters(above, name, request) && changing.mayGo(at)) {
                return true;
            }
        }
        return mayGetOtherAcls(name);
    }

    /** Most requests give the same reply without an ephemeral directory above: a lock creates it again, and a read finds nothing anyway. */
    private static boolean matters(Node above, Name name, Request request) {
        if (!(request instanceof Request.Write)) {
            return false;
        }
        boolean createsParents = (request instanceof Request.Acquire acquire && acquire.create() != LockCreation.NEVER)
                || (request instanceof Request.WriteFile write && write.parents())
                || (request instanceof Request.MakeDirectory make && make.parents())
                || request instanceof Request.Register;
        return !above.isDirectory() || (!createsParents && above.name().equals(name.parent()));
    }

    /** A name without a node has the ACLs of the nearest node above it, and that node may go. */
    private boolean mayGetOtherAcls(Name name) {
        for (Name at = name; at != null && state.isAnyRestricted(); at = at.parent()) {
            Node node = state.namespace().find(at);
            if (node != null && !node.ephemeral()) {
                break;
            } else if (node != null && !node.acl().equals(state.inheritedAcl(at)) && changing.mayGo(at)) {
                return true;
            }
        }
        return false;
    }

    /** What a request about a name depends on besides {@link #dependsOnNode}. */
    private boolean dependsOnOthers(Name name, Request request, ClientCall call) {
        if (request instanceof Request.ListChildren) {
            return changing.isChildOf(name) || mayLoseAnyAclFile();
        } else if (request instanceof Request.ListDescendants || Span.of(request) != null) {
            return changing.isIn(Span.below(name)) || mayLoseAnyAclFile();
        } else if (request instanceof Request.DeleteNode) {
            return changing.isAboveDeletion(name);
        } else if (request instanceof Request.CreateFile create && create.sequential() && request != call.request()) {
            // Earlier operations of the transaction raise the number.
            String start = name.path().substring(0, name.path().length() - Request.CreateFile.NUMBER.length());
            return changing.isFrom(((Request.OfNode) edits.numbered(request)).name(), start);
        }
        return request instanceof Request.Acquire acquire && closesChangingCycle(acquire, call);
    }

    /** A deadlock is none if one of its waits is about to end. */
    private boolean closesChangingCycle(Request.Acquire acquire, ClientCall call) {
        Node node = state.namespace().find(acquire.name());
        String session = call.session();
        if (node == null || session == null || (acquire.waitMs() == 0 && !acquire.keepPlace())) {
            return false;
        }
        Lock.Waiting wanted = new Lock.Waiting(session, acquire.mode(), 0, "", 0, 0, call.actor());
        Lock.Waiting place = node.lock().placeOf(session);
        int before = place != null && place.mode() == acquire.mode()
                ? node.lock().positionOf(place) - 1
                : node.lock().queue().size();
        return new WaitCycle(state)
                .closedBy(acquire.name(), wanted, before).stream()
                        .map(each -> new Name(each.name()))
                        .anyMatch(name -> changing.isNode(name) || mayLoseAnyAclFile());
    }

    private boolean mayLoseFiles(Acl acl) {
        return mayLoseFile(acl.read()) || mayLoseFile(acl.write()) || mayLoseFile(acl.change());
    }

    private boolean mayLoseFile(@Nullable String acl) {
        return acl != null
                && Stream.concat(Stream.of(acl), aclFiles.partsOf(acl).stream())
                        .map(aclFiles::nameOf)
                        .anyMatch(changing::mayGo);
    }

    /** For replies about many nodes, each of which can have other ACLs. */
    private boolean mayLoseAnyAclFile() {
        return state.isAnyRestricted() && changing.mayGoIn(changing.aclFiles());
    }
}
