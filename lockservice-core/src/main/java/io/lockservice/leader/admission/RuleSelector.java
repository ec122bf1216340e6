package io.lockservice.leader.admission;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.table.Session;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.Operation;
import io.lockservice.wire.Feature;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the rules for a write, see {@link Feature}: the lowest that give the right result, among those that the cell has. So
 * members can go back to an earlier version as long as no command has needed newer rules.
 */
final class RuleSelector {
    private final StateMachine state;
    private final DutyHost host;

    private final ProposedWrites proposed;

    RuleSelector(StateMachine state, DutyHost host, ProposedWrites proposed) {
        this.state = state;
        this.host = host;
        this.proposed = proposed;
    }

    /** The rules for a write that is about to be proposed. */
    int of(PendingCall write) {
        ClientCall call = write.call();
        Footprint footprint = write.footprint();
        if (call.keyToForget() != null && host.has(Feature.FORGET_KEY)) {
            return Feature.FORGET_KEY.rules();
        } else if (needsOwners(call, footprint) && host.has(Feature.OWNERS)) {
            return Feature.OWNERS.rules();
        } else if (footprint.any(each -> needsActors(each, call.actor())) && host.has(Feature.ACTORS)) {
            return Feature.ACTORS.rules();
        }
        boolean stays = footprint.any(each -> isToStay(each.request(), footprint));
        return stays && host.has(Feature.CONTENT_STAYS) ? Feature.CONTENT_STAYS.rules() : Feature.CHECKED_SIZES.rules();
    }

    /** Whether it can matter who the caller is, or to whom sessions belong. It always can if the ACLs may be strict by then. */
    private boolean needsOwners(ClientCall call, Footprint footprint) {
        boolean isKnown = !ClientCall.nameOf(call.principal()).equals(ClientCall.ANONYMOUS);
        // A node that exists now may be deleted by a command that is in the log.
        return (isKnown && (footprint.any(Operation::creates) || host.has(Feature.CLOSING)))
                || (ClientCall.isOperator(call.principal()) && (proposed.setsAcls() || state.isAnyRestricted()))
                || footprint.any(each -> leansOnOwners(each.request(), call.session()));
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
    private boolean needsActors(Operation operation, String actor) {
        return operation.does(Action.LOCK)
                && (!actor.isEmpty() || (operation.creates() && !state.isInLastingDirectory(operation.node())));
    }

    /**
     * Whether content is written to a file that would be deleted with its lock, as things stand now or when the command
     * is applied.
     */
    private boolean isToStay(Request request, Footprint whole) {
        if (!(request instanceof Request.WriteFile write)
                || write.ephemeral()
                || write.content().length() == 0) {
            return false;
        }
        Name name = write.name();
        return state.isFileWithoutOwner(name)
                || proposed.mayCreateLockFile(name)
                || whole.any(each -> name.equals(lockFileOf(each)));
    }

    /** The file that the operation creates for a lock alone if the file does not exist, or null if it creates none. */
    static @Nullable Name lockFileOf(Operation operation) {
        return operation.request() instanceof Request.Acquire acquire && acquire.create() == LockCreation.EPHEMERAL
                ? acquire.name()
                : null;
    }
}
