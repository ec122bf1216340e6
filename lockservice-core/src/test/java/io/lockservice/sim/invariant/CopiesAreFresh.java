package io.lockservice.sim.invariant;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * After every command, each copy that a client may use equals a fresh read. The only exception is a reader whose rights may have changed
 * since its read: no write waits for a reader that has lost its right.
 */
public final class CopiesAreFresh implements ChosenLog.Reader {
    private final StateMachine state;
    private final List<Cache> caches = new ArrayList<>();
    private long checkedRevision;

    /** The last revision that may have changed who can read what. */
    private long rightsRevision;

    private record Copy(Reply reply, long revision) {}

    CopiesAreFresh(StateMachine state) {
        this.state = state;
    }

    /** A new cache, whose client uses it as long as {@code hasLease}. */
    public Cache cache(BooleanSupplier hasLease) {
        Cache cache = new Cache(hasLease);
        caches.add(cache);
        return cache;
    }

    @Override
    public void applied(Command command, Applied applied, StateMachine after) {
        if (state.revision() == checkedRevision) {
            return;
        }
        checkedRevision = state.revision();
        Request request =
                command instanceof Command.Client client ? client.call().request() : null;
        // These change what a reader sees of other nodes. ACLs and rules recall the copies of their nodes first.
        if (request instanceof Request.CloseCell || applied.events().stream().anyMatch(CopiesAreFresh::isOfAclFile)) {
            rightsRevision = checkedRevision;
        }
        caches.forEach(cache -> cache.copies.forEach((read, copy) -> cache.check(read, copy, command)));
        if (request instanceof Request.Govern
                || applied.events().stream().anyMatch(event -> event.type() == Event.Type.ACL_CHANGED)) {
            rightsRevision = checkedRevision;
        }
    }

    private static boolean isOfAclFile(Event event) {
        return event.name() != null && new Name(event.name()).isIn(NamedAcls.DIRECTORY);
    }

    /** The copies of one client. */
    public final class Cache {
        private final Map<ClientCall, Copy> copies = new LinkedHashMap<>();
        private final BooleanSupplier hasLease;
        private long drops;

        private Cache(BooleanSupplier hasLease) {
            this.hasLease = hasLease;
        }

        /** Keeps the reply that {@code principal} got at {@code revision}. */
        public void keep(Request.Read read, String principal, Reply reply, long revision) {
            ClientCall call = new ClientCall(read, principal, null, null, null);
            Copy copy = new Copy(reply, revision);
            copies.put(call, copy);
            check(call, copy, "its arrival");
        }

        /** Drops all copies of a node. */
        public void drop(Name name) {
            copies.keySet()
                    .removeIf(call -> ((Request.OfNode) call.request()).name().equals(name));
            drops++;
        }

        /** Drops all copies. */
        public void dropAll() {
            copies.clear();
            drops++;
        }

        /** Counts the drops. A client must not keep a reply if there was one since it sent the read. */
        public long drops() {
            return drops;
        }

        private void check(ClientCall read, Copy copy, Object occasion) {
            if (hasLease.getAsBoolean()
                    && (ClientCall.isOperator(read.principal()) || copy.revision() >= rightsRevision)) {
                Reply fresh = state.query(read, Elapsed.UNKNOWN);
                Violation.unless(
                        isSame(copy.reply(), fresh),
                        CopiesAreFresh.class,
                        "after %s a client still uses %s for %s, but the cell has %s",
                        occasion,
                        copy,
                        read,
                        fresh);
            }
        }
    }

    /**
     * Replicas may differ in the wording of a problem. The ACL of a directory can also forbid the read of a name that has no node. The copy
     * of its absence is still true.
     */
    private static boolean isSame(Reply copy, Reply fresh) {
        return (copy instanceof Reply.Failed was && fresh instanceof Reply.Failed is)
                ? was.problem().code() == is.problem().code() || is.problem().code() == ProblemCode.PERMISSION_DENIED
                : copy.equals(fresh);
    }
}
