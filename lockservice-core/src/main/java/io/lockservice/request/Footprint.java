package io.lockservice.request;

import static io.lockservice.request.Action.CHANGE_RULES;
import static io.lockservice.request.Action.CREATE;
import static io.lockservice.request.Action.CREATE_NEW;
import static io.lockservice.request.Action.CREATE_NUMBERED;
import static io.lockservice.request.Action.CREATE_PARENTS;
import static io.lockservice.request.Action.WRITE;
import static io.lockservice.request.Operation.Scope.NODE;

import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.request.Operation.Result;
import io.lockservice.request.Operation.Scope;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The one description of what a request does. Permissions, quotas, the heap, caches, chunks and the audit log read it.
 *
 * <p>The rights are checked when a command is applied. So those of a released request are part of the log's format: never change them.
 *
 * @param guards what the guards of a transaction read
 * @param operations those of both branches of a transaction, or the one of any other request
 * @param firstBranch how many of the operations are in the first branch
 */
public record Footprint(Request request, List<Operation> guards, List<Operation> operations, int firstBranch) {
    private static final List<Right> TO_READ = List.of(Right.READ);
    private static final List<Right> TO_WRITE = List.of(Right.WRITE);
    private static final List<Right> TO_CHANGE = List.of(Right.CHANGE);

    public static Footprint of(Request request) {
        if (!(request instanceof Request.Transaction all)) {
            return new Footprint(request, List.of(), List.of(operation(request)), 1);
        }
        List<Operation> guards = new ArrayList<>();
        for (Request.Guard guard : all.guards()) {
            Request read = readOf(guard);
            if (read != null) {
                guards.add(operation(read));
            }
        }
        return new Footprint(
                request,
                guards,
                all.operations().map(Footprint::operation).toList(),
                all.then().size());
    }

    /** Describes a request without its parts. A transaction itself does nothing. */
    public static Operation operation(Request request) {
        Operation it = new Operation(request, RequestKind.of(request));
        Name name = request instanceof Request.OfNode of ? of.name() : null;
        if (name != null) {
            it.on(NODE, name).needs(request instanceof Request.Write ? TO_WRITE : TO_READ);
        }
        return switch (it.kind()) {
            case KEEP_ALIVE -> keepAlive(it, (Request.KeepAlive) request);
            case OPEN_SESSION -> openSession(it, (Request.OpenSession) request);
            case CLOSE_SESSION -> closeSession(it, (Request.CloseSession) request);
            case ACQUIRE -> acquire(it, (Request.Acquire) request);
            // A session may release what it holds, also if it has lost its right since.
            case RELEASE -> it.needs(List.of()).may(Action.UNLOCK);
            case FORCE_RELEASE, FORCE_RELEASE_OF_TOKENS -> it.needs(TO_CHANGE).may(Action.UNLOCK_ALL);
            case WRITE_FILE -> writeFile(it, (Request.WriteFile) request);
            case CREATE_FILE -> createFile(it, (Request.CreateFile) request);
            case UPDATE_FILE, RAISE_COUNTS -> updateFile(it, (Request.Edit) request);
            case REGISTER -> register(it, (Request.Register) request);
            case MAKE_DIRECTORY -> it.may(CREATE).mayIf(((Request.MakeDirectory) request).parents(), CREATE_PARENTS);
            case DELETE_NODE -> delete(it, (Request.DeleteNode) request);
            case SET_ACL, SET_ACL_OF_TREE -> setAcl(it, (Request.SetAcl) request);
            case SET_ACL_RULE -> setRule(it, ((Request.SetAclRule) request).rule());
            case REMOVE_ACL_RULE -> removeRule(it, ((Request.RemoveAclRule) request).name());
            case MAKE_ACLS_STRICT -> it.on(Scope.CELL).may(CHANGE_RULES);
            case RAISE_REVISION -> it.may(Action.RAISE_REVISION);
            case SET_HISTORY_RULE ->
                changeHistory(it, ((Request.SetHistoryRule) request).rule().name());
            case REMOVE_HISTORY_RULE -> changeHistory(it, ((Request.RemoveHistoryRule) request).name());
            case ERASE_HISTORY -> changeHistory(it, ((Request.EraseHistory) request).name());
            case LIST_HISTORY_RULES -> it.on(Scope.CELL);
            case LIST_VERSIONS ->
                it.on(Scope.TREE, ((Request.ListVersions) request).name()).needs(TO_READ);
            case READ_VERSION ->
                it.on(Scope.ACL_FILES, ((Request.ReadVersion) request).name()).needs(TO_READ);
            case PLAN_ROLLBACK ->
                it.on(Scope.TREE, ((Request.PlanRollback) request).name()).needs(TO_READ);
            case OPEN_HANDLE -> openHandle(it, (Request.OpenHandle) request);
            case CLOSE_HANDLE -> it.may(Action.CLOSE_HANDLE).ofHandle(((Request.CloseHandle) request).handle());
            case READ_FILE, GET_LOCK, GET_PART_OF_LOCK, GET_ACL, EXPECT -> it;
            case GET_STAT -> it.returning(((Request.GetStat) request).content() ? Result.CONTENT : Result.STAT);
            case LIST_CHILDREN -> it.on(Scope.CHILDREN);
            case LIST_DESCENDANTS -> it.on(Scope.TREE);
            case CACHED -> operation(((Request.Cached) request).read());
            // The list leaves out what the caller may not read.
            case LIST_LOCKS, LIST_PARTS_OF_LOCKS ->
                it.on(Scope.LOCKS, ((Request.ListLocks) request).prefix())
                        .naming(((Request.ListLocks) request).after());
            case CHECK_SEQUENCER -> checkSequencer(it, ((Request.CheckSequencer) request).sequencer());
            // Events show each chunk of a large change, so they wait for none.
            case READ_EVENTS ->
                it.on(Scope.NONE, ((Request.ReadEvents) request).name()).needs(TO_READ);
            case TEST_ACL ->
                it.on(Scope.ACL_FILES, ((Request.TestAcl) request).name()).needs(TO_READ);
            case CHECK_ACLS -> it.on(Scope.CELL).naming(((Request.CheckAcls) request).after());
            case GET_SESSION, GET_PART_OF_SESSION ->
                it.on(Scope.SESSION).ofSession(((Request.GetSession) request).session());
            case GET_USAGE -> it.about(((Request.GetUsage) request).principal());
            case ADD_REPLICA -> addReplica(it, (Request.AddReplica) request);
            case ADD_OBSERVER -> addReplica(it, ((Request.AddObserver) request).replica());
            case SET_VOTE -> setVote(it, (Request.SetVote) request);
            case REMOVE_REPLICA -> removeReplica(it, (Request.RemoveReplica) request);
            case MOVE_LEADER -> it.about(Integer.toString(((Request.MoveLeader) request).replica()));
            case TRANSACTION, LIST_SESSIONS, LIST_SESSIONS_OF_ONE, GET_CELL, FINISH_UPGRADE -> it;
        };
    }

    private static Operation keepAlive(Operation it, Request.KeepAlive request) {
        return it.ofSession(request.session()).waiting(request.waitMs());
    }

    private static Operation openSession(Operation it, Request.OpenSession request) {
        return it.may(Action.OPEN_SESSION).ofSession(request.session()).storing(null, request.metadata());
    }

    private static Operation closeSession(Operation it, Request.CloseSession request) {
        return it.may(request.afterMs() > 0 ? Action.END_SESSION_LATER : Action.END_SESSION)
                .ofSession(request.session());
    }

    private static Operation acquire(Operation it, Request.Acquire request) {
        boolean creates = request.create() != LockCreation.NEVER;
        return it.may(Action.LOCK)
                .mayIf(creates, CREATE)
                .mayIf(creates, CREATE_PARENTS)
                .mayIf(request.waitMs() > 0 || request.keepPlace(), Action.WAIT)
                .waiting(request.waitMs());
    }

    private static Operation writeFile(Operation it, Request.WriteFile request) {
        return it.may(CREATE)
                .may(WRITE)
                .mayIf(request.parents(), CREATE_PARENTS)
                .storing(request.content(), Map.of())
                .onlyIf(request.condition())
                .returning(Result.STAT);
    }

    private static Operation createFile(Operation it, Request.CreateFile request) {
        return it.may(request.sequential() ? CREATE_NUMBERED : CREATE_NEW)
                .storing(request.content(), request.attributes());
    }

    /** It refuses all files of services. */
    private static Operation updateFile(Operation it, Request.Edit request) {
        return it.may(WRITE)
                .storing(request.content(), request.attributes())
                .returning(Result.STAT)
                .checkingOwnerItself();
    }

    /** It replaces only the registration of the same client. */
    private static Operation register(Operation it, Request.Register request) {
        return it.may(CREATE)
                .may(WRITE)
                .may(CREATE_PARENTS)
                .storing(request.content(), Map.of())
                .checkingOwnerItself();
    }

    private static Operation delete(Operation it, Request.DeleteNode request) {
        return recursiveIf(request.recursive(), it.may(Action.DELETE).onlyIf(request.condition()));
    }

    private static Operation setAcl(Operation it, Request.SetAcl request) {
        NamedAcls acls = new NamedAcls(request.name(), request.read(), request.write(), request.change());
        return recursiveIf(
                request.recursive(), it.needs(TO_CHANGE).may(Action.SET_ACL).setting(acls));
    }

    private static Operation recursiveIf(boolean isRecursive, Operation it) {
        return isRecursive ? it.on(Scope.TREE).over(NameRange.below(it.node())) : it;
    }

    private static Operation setRule(Operation it, NamedAcls rule) {
        return it.on(NODE, NameRange.homeOf(rule.name()))
                .over(NameRange.ofRule(rule.name()))
                .may(CHANGE_RULES)
                .may(Action.SET_ACL)
                .may(CREATE)
                .may(CREATE_PARENTS)
                .setting(rule)
                .naming(rule.name())
                .about(rule.name().path());
    }

    private static Operation removeRule(Operation it, Name rule) {
        return it.may(CHANGE_RULES).naming(rule).about(rule.path());
    }

    /** A large deletion below the name must be over, or an erasure would miss what that adds. */
    private static Operation changeHistory(Operation it, Name name) {
        return it.on(Scope.TREE, name).needs(TO_CHANGE).may(Action.CHANGE_HISTORY);
    }

    /** A handle needs the rights for all its modes, and the right to read if it asks for events. */
    private static Operation openHandle(Operation it, Request.OpenHandle request) {
        Set<Right> rights = request.events().isEmpty() ? EnumSet.noneOf(Right.class) : EnumSet.of(Right.READ);
        request.modes().forEach(mode -> rights.add(rightFor(mode)));
        return it.on(NODE, request.name())
                .needs(List.copyOf(rights))
                .may(Action.OPEN_HANDLE)
                .mayIf(request.create() != null, CREATE)
                .storing(request.create() == null ? null : request.create().content(), Map.of())
                .ofHandle(request.handle());
    }

    private static Right rightFor(HandleMode mode) {
        return switch (mode) {
            case READ -> Right.READ;
            case WRITE, LOCK -> Right.WRITE;
            case CHANGE_ACL -> Right.CHANGE;
        };
    }

    private static Operation checkSequencer(Operation it, Sequencer sequencer) {
        return it.on(Scope.HOLDERS, new Name(sequencer.name()));
    }

    private static Operation addReplica(Operation it, Request.AddReplica request) {
        return it.about(request.id() + " " + request.host());
    }

    private static Operation setVote(Operation it, Request.SetVote request) {
        return it.about(request.id() + (request.votes() ? " voter" : " observer"));
    }

    private static Operation removeReplica(Operation it, Request.RemoveReplica request) {
        return it.about(Integer.toString(request.id())).forcedIf(request.force());
    }

    /** The read that tells as much as the guard, or null if the guard is about no node. */
    private static @Nullable Request readOf(Request.Guard guard) {
        if (guard instanceof Request.Guard.Exists exists) {
            return new Request.GetStat(exists.name(), false);
        } else if (guard instanceof Request.Guard.Version version) {
            return new Request.GetStat(version.name(), false);
        } else if (guard instanceof Request.Guard.Valid valid) {
            return new Request.CheckSequencer(valid.sequencer());
        } else if (guard instanceof Request.Guard.Alive
                || guard instanceof Request.Guard.Epoch
                || guard instanceof Request.Guard.Turn) {
            return null;
        }
        throw new InvariantViolation(Check.noCaseFor(guard));
    }

    public boolean isTransaction() {
        return request instanceof Request.Transaction;
    }

    /** The operations for each way in which the request can run. */
    public List<List<Operation>> branches() {
        return isTransaction()
                ? List.of(operations.subList(0, firstBranch), operations.subList(firstBranch, operations.size()))
                : List.of(operations);
    }

    /** The operations that have run if {@code reply} tells that, or else all. */
    public List<Operation> operationsFor(@Nullable Reply reply) {
        return isTransaction() && reply instanceof Reply.Transacted ran
                ? branches().get(ran.succeeded() ? 0 : 1)
                : operations;
    }

    public boolean any(Predicate<Operation> test) {
        for (int i = 0; i < operations.size(); i++) {
            if (test.test(operations.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the request goes through the log. A transaction that only reads does not. */
    public boolean isLogged() {
        return hasTurn() || any(Operation::isWrite);
    }

    private boolean hasTurn() {
        return request instanceof Request.Transaction all && all.turn() != null;
    }

    /** Whether the request gives something back, and writes nothing else. No quota or rate refuses it, and it may use the reserves. */
    public boolean onlyFrees() {
        return isLogged() && !any(each -> each.isWrite() && !each.onlyFrees());
    }

    /** The newest feature that a replica needs to read the request, or null if every version can. */
    public @Nullable Feature feature() {
        Feature newest = hasTurn() ? Feature.LEDGERS : null;
        if (any(Operation::hasLargeZnode)
                || (!guards.isEmpty() && guards.stream().anyMatch(Operation::hasLongName))) {
            newest = Feature.LARGE_ZNODES;
        }
        for (Operation each : operations) {
            Feature needed = each.does(Action.OPEN_SESSION) && ImplicitSession.is(each.session())
                    ? Feature.IMPLICIT_SESSIONS
                    : each.kind().feature();
            newest = needed != null && (newest == null || needed.version() > newest.version()) ? needed : newest;
        }
        return newest;
    }
}
