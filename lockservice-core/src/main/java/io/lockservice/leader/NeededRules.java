package io.lockservice.leader;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.table.Session;
import io.lockservice.wire.Feature;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the rules for a write, see {@link Feature}: the lowest that give the right result, among those that the cell has. So
 * members can go back to an earlier version as long as no command has needed newer rules.
 */
final class NeededRules {
    private final StateMachine state;
    private final DutyHost host;

    /** By name: the number of commands in the log, not applied yet, that may create an ephemeral file for a lock. */
    private final Map<Name, Integer> beingMade = new HashMap<>();

    /** The number of commands in the log, not applied yet, that set ACLs. */
    private int aclsBeingSet;

    NeededRules(StateMachine state, DutyHost host) {
        this.state = state;
        this.host = host;
    }

    /** The refusal of a write that a member which goes back to an earlier version could not read; else null. */
    @Nullable
    Problem refusal(Request request) {
        if (!host.has(Feature.LEDGERS) && request.needsLedgers()) {
            return new Problem(
                    ProblemCode.REPLICA_TOO_OLD,
                    "nothing was done: members can still go back to a version without this request; run lockctl upgrade finish");
        }
        boolean isNew = request instanceof Request.Govern || (request instanceof Request.SetAcl set && set.recursive());
        return isNew && !host.has(Feature.CLOSING)
                ? new Problem(
                        ProblemCode.REPLICA_TOO_OLD,
                        "nothing was done: members can still go back to a version without this request; run lockctl acl close, which"
                                + " finishes the upgrade")
                : null;
    }

    /** The rules for a write that is about to be proposed. */
    int of(ClientCall call) {
        Request.Write request = (Request.Write) call.request();
        if (call.keyToForget() != null && host.has(Feature.FORGET_KEY)) {
            return Feature.FORGET_KEY.rules();
        }
        if (needsOwners(call) && host.has(Feature.OWNERS)) {
            return Feature.OWNERS.rules();
        }
        boolean needsActors = request instanceof Request.Transaction transaction
                ? transaction.operations().anyMatch(each -> needsActors(each, call.actor()))
                : needsActors(request, call.actor());
        if (needsActors && host.has(Feature.ACTORS)) {
            return Feature.ACTORS.rules();
        }
        boolean stays = request instanceof Request.Transaction transaction
                ? transaction.operations().anyMatch(each -> isToStay(each, transaction))
                : isToStay(request, null);
        return stays && host.has(Feature.CONTENT_STAYS) ? Feature.CONTENT_STAYS.rules() : Feature.CHECKED_SIZES.rules();
    }

    /** Whether it can matter who the caller is, or to whom sessions belong. It always can if the cell may be closed by then. */
    private boolean needsOwners(ClientCall call) {
        boolean isKnown = !ClientCall.nameOf(call.principal()).equals(ClientCall.ANONYMOUS);
        if (isKnown && (mayCreate(call.request()) || host.has(Feature.CLOSING))) {
            return true;
        }
        if (ClientCall.isOperator(call.principal()) && (aclsBeingSet > 0 || state.isAnyRestricted())) {
            return true;
        }
        return call.request() instanceof Request.Transaction transaction
                ? transaction.operations().anyMatch(each -> leansOnOwners(each, call.session()))
                : leansOnOwners(call.request(), call.session());
    }

    /**
     * Whether the request creates a node if there is none of that name. It does not matter whether there is one now: a command
     * that deletes it may be in the log.
     */
    private static boolean mayCreate(Request request) {
        return request instanceof Request.WriteFile
                || request instanceof Request.CreateFile
                || request instanceof Request.MakeDirectory
                || request instanceof Request.Register
                || (request instanceof Request.Acquire acquire && acquire.create() != LockCreation.NEVER)
                || (request instanceof Request.OpenHandle open && open.create() != null)
                || (request instanceof Request.Transaction transaction
                        && transaction.operations().anyMatch(NeededRules::mayCreate));
    }

    private boolean leansOnOwners(Request request, @Nullable String caller) {
        if (request instanceof Request.Register) {
            return state.isAnyOwned();
        }
        Session session = caller == null ? null : state.session(caller);
        return request instanceof Request.Acquire acquire
                && acquire.reclaim() != null
                && session != null
                && (SessionOwner.isOwned(session.id()) || SessionOwner.isOwned(session.client()));
    }

    /**
     * Whether an actor within the session acquires a lock, or a lock's node may be created outside a permanent
     * directory.
     */
    private boolean needsActors(Request request, String actor) {
        return request instanceof Request.Acquire acquire
                && (!actor.isEmpty()
                        || (acquire.create() != LockCreation.NEVER && !state.isInLastingDirectory(acquire.name())));
    }

    /**
     * Whether content is written to a file that would be deleted with its lock, as things stand now or when the command
     * is applied.
     */
    private boolean isToStay(Request request, Request.@Nullable Transaction whole) {
        if (!(request instanceof Request.WriteFile write)
                || write.ephemeral()
                || write.content().length() == 0) {
            return false;
        }
        Name name = write.name();
        return state.isFileWithoutOwner(name)
                || beingMade.containsKey(name)
                || (whole != null && whole.operations().anyMatch(each -> name.equals(madeBy(each))));
    }

    /** Called when a write was proposed. */
    void proposed(Request.Write request) {
        count(request, 1);
    }

    /** Called when a proposed write was applied. */
    void applied(Request request) {
        count(request, -1);
    }

    private void count(Request request, int change) {
        if (request instanceof Request.Transaction transaction) {
            transaction.operations().forEach(each -> count(each, change));
            return;
        }
        aclsBeingSet += request instanceof Request.SetAcl ? change : 0;
        Name made = madeBy(request);
        if (made != null) {
            int count = beingMade.getOrDefault(made, 0) + change;
            if (count > 0) {
                beingMade.put(made, count);
            } else {
                beingMade.remove(made);
            }
        }
    }

    void clear() {
        beingMade.clear();
        aclsBeingSet = 0;
    }

    /** The file that the request creates for a lock alone if the file does not exist, or null if it creates none. */
    private static @Nullable Name madeBy(Request request) {
        return request instanceof Request.Acquire acquire && acquire.create() == LockCreation.EPHEMERAL
                ? acquire.name()
                : null;
    }
}
