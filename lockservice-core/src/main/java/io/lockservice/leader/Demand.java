package io.lockservice.leader;

import static io.lockservice.settings.Setting.QUOTAS_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_DIRECTORY_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_DIRECTORY_NODES;
import static io.lockservice.settings.Setting.QUOTAS_LOCK_WAITERS;
import static io.lockservice.settings.Setting.QUOTAS_NODES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_NODES;
import static io.lockservice.settings.Setting.QUOTAS_PRINCIPAL_SESSIONS;
import static io.lockservice.settings.Setting.QUOTAS_SESSION_HANDLES;
import static io.lockservice.settings.Setting.QUOTAS_SESSION_LOCKS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Usage;
import io.lockservice.cell.table.Totals;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
import io.lockservice.settings.Setting;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a write, or one branch of a transaction, would add to each quota or give back, if it were applied to the state as it is now. */
final class Demand {
    /** What {@link Usage#contentBytes} returns for a node that does not exist. */
    private static final int ABSENT = -1;

    /** One use of a quota. {@code of} is a directory, an owner, a session or a lock; empty for the cell. */
    record Account(Setting quota, String of) {
        /** Replaces the generated method, as {@link #hashCode} does. Most writes call both, and those are slow until they are compiled. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Account that && quota == that.quota && of.equals(that.of);
        }

        @Override
        public int hashCode() {
            return 31 * quota.key().hashCode() + of.hashCode();
        }
    }

    /** A node as earlier operations of the branch have left it. */
    private record Left(int bytes, String creator) {}

    private final StateMachine state;
    private final Usage usage;
    private final ClientCall call;
    private final Map<Name, Left> nodes = new HashMap<>();
    private final Map<Name, Boolean> locks = new HashMap<>();
    private final Map<Account, Map<String, Long>> amounts = new LinkedHashMap<>();
    private @Nullable String caller;

    private final long serial;

    private Demand(StateMachine state, ClientCall call, List<Request> operations, long serial) {
        this.serial = serial;
        this.state = state;
        this.usage = state.usage();
        this.call = call;
        for (Request operation : operations) {
            if (operation instanceof Request.Write write) {
                add(write);
            }
        }
    }

    /** The demand of {@code call}, which is a write: one for each way in which it may run. {@code serial} differs between calls. */
    static List<Demand> of(ClientCall call, StateMachine state, long serial) {
        return call.request() instanceof Request.Transaction all
                ? List.of(new Demand(state, call, all.then(), serial), new Demand(state, call, all.otherwise(), serial))
                : List.of(new Demand(state, call, List.of(call.request()), serial));
    }

    /** The amounts of each account, by the thing that they are for. Writes that add the same thing need room for it only once. */
    Map<Account, Map<String, Long>> amounts() {
        return amounts;
    }

    /** The {@link SessionOwner} that new nodes count for. Nobody for operators, who must be able to manage ACLs with any quotas. */
    String caller() {
        if (caller == null) {
            caller = ClientCall.isOperator(call.principal()) ? "" : SessionOwner.endFor(call.principal());
        }
        return caller;
    }

    private void add(Request.Write request) {
        String session = call.session() == null ? "" : call.session();
        if (request instanceof Request.WriteFile write) {
            write(write.name(), write.content().length());
        } else if (request instanceof Request.CreateFile create) {
            // No other write gets the same sequential name. A valid name has no line feed.
            Name name =
                    create.sequential() ? new Name(create.name() + "\n" + serial + " " + nodes.size()) : create.name();
            // The file that is there now may be deleted before this write is applied.
            write(name, Math.max(create.content().length(), find(name).bytes()));
        } else if (request instanceof Request.UpdateFile update) {
            if (update.content() != null) {
                write(update.name(), update.content().length());
            }
        } else if (request instanceof Request.Register register) {
            write(register.name(), register.content().length());
        } else if (request instanceof Request.MakeDirectory make) {
            create(make.name(), 0);
        } else if (request instanceof Request.Acquire acquire) {
            acquire(acquire, session);
        } else if (request instanceof Request.OpenHandle open) {
            add(QUOTAS_SESSION_HANDLES, session, keyOr(open.handle().toString()), 1);
            if (open.create() != null) {
                create(open.name(), open.create().content().length());
            }
        } else if (request instanceof Request.OpenSession open) {
            add(QUOTAS_PRINCIPAL_SESSIONS, SessionOwner.of(open.session()), keyOr(open.session()), 1);
        } else if (call.request() instanceof Request.Transaction) {
            giveBack(request, session);
        } else if (!(request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.DeleteNode
                || request instanceof Request.SetAcl
                || request instanceof Request.Govern
                || request instanceof Request.CloseHandle
                || request instanceof Request.CloseSession)) {
            throw new InvariantViolation(Check.noCaseFor(request));
        }
    }

    /** A retry has another id, but opens nothing more. */
    private String keyOr(String id) {
        return call.idempotency() == null ? id : call.idempotency().key();
    }

    /** A transaction is applied whole, so it may use what it gives back. What is below a deleted directory is not counted. */
    private void giveBack(Request.Write operation, String session) {
        if (operation instanceof Request.DeleteNode delete) {
            Left node = find(delete.name());
            if (node.bytes() != ABSENT) {
                change(delete.name(), node.creator(), -1, -node.bytes());
                nodes.put(delete.name(), new Left(ABSENT, ""));
            }
        } else if (operation instanceof Request.Release release && hasLock(release.name(), session)) {
            locks.put(release.name(), false);
            add(QUOTAS_SESSION_LOCKS, session, release.name().path(), -1);
        }
    }

    private void acquire(Request.Acquire acquire, String session) {
        Name name = acquire.name();
        if (session.isEmpty() || hasLock(name, session)) {
            return;
        }
        locks.put(name, true);
        add(QUOTAS_SESSION_LOCKS, session, name.path(), 1);
        if ((acquire.waitMs() > 0 || acquire.keepPlace()) && usage.mayMakeWait(name, acquire.mode())) {
            add(QUOTAS_LOCK_WAITERS, name.path(), session, 1);
        }
        create(name, 0);
    }

    private boolean hasLock(Name name, String session) {
        Boolean has = locks.get(name);
        return has == null ? state.held(name, session) != null || state.queued(name, session) != null : has;
    }

    private Left find(Name name) {
        Left left = nodes.get(name);
        if (left != null) {
            return left;
        }
        int bytes = usage.contentBytes(name);
        return new Left(bytes, bytes == ABSENT ? "" : usage.creatorOf(name));
    }

    private void write(Name name, int bytes) {
        Left before = find(name);
        if (before.bytes() == ABSENT) {
            create(name, bytes);
        } else if (bytes != before.bytes()) {
            change(name, before.creator(), 0, bytes - before.bytes());
            nodes.put(name, new Left(bytes, before.creator()));
        }
    }

    /** Creates the node and the directories above it, as far as they are missing. */
    private void create(Name name, int bytes) {
        int length = bytes;
        for (Name at = name; at != null && find(at).bytes() == ABSENT; at = at.parent()) {
            change(at, caller(), 1, length);
            nodes.put(at, new Left(length, caller()));
            length = 0;
        }
    }

    private void change(Name name, String creator, int count, int bytes) {
        String path = name.path();
        String directory = Totals.directory(name);
        add(QUOTAS_NODES, "", path, count);
        add(QUOTAS_CONTENT_BYTES, "", path, bytes);
        add(QUOTAS_DIRECTORY_NODES, directory, path, count);
        add(QUOTAS_DIRECTORY_CONTENT_BYTES, directory, path, bytes);
        if (!creator.isEmpty() && !ClientCall.isOperator(call.principal())) {
            add(QUOTAS_PRINCIPAL_NODES, creator, path, count);
            add(QUOTAS_PRINCIPAL_CONTENT_BYTES, creator, path, bytes);
        }
    }

    private void add(Setting quota, String of, String thing, long amount) {
        if (amount != 0) {
            amounts.computeIfAbsent(new Account(quota, of), first -> new HashMap<>(2))
                    .merge(thing, amount, Long::sum);
        }
    }
}
