package io.lockservice.leader.admission;

import static io.lockservice.collect.SmallCollections.with;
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
import io.lockservice.cell.state.Usage;
import io.lockservice.cell.table.Totals;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.request.Action;
import io.lockservice.request.Operation;
import io.lockservice.settings.Setting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a write, or one branch of a transaction, would add to each quota or give back, if it were applied to the state as it is now. */
final class QuotaDelta {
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

    /** What a write adds to an account for one thing. Writes that add the same thing need room for it only once. */
    record Amount(Account account, String thing, long amount) {}

    private static final Comparator<Amount> BY_ACCOUNT_AND_THING = Comparator.comparing(
                    (Amount each) -> each.account().quota())
            .thenComparing(each -> each.account().of())
            .thenComparing(Amount::thing);

    /** A node as earlier operations of the branch have left it. */
    private record Left(int bytes, String creator) {}

    private final Usage usage;
    private final ClientCall call;
    private final List<Amount> amounts = new ArrayList<>();
    private Map<Name, Left> nodes = Map.of();
    private Map<Name, Boolean> locks = Map.of();
    private @Nullable String caller;

    private final long serial;

    private QuotaDelta(StateMachine state, PendingCall write, List<Operation> operations, long serial) {
        this.serial = serial;
        this.usage = state.usage();
        this.call = write.call();
        for (Operation operation : operations) {
            // A transaction is applied whole, so it may use what it gives back. Operators must be able to set rules
            // with any quotas.
            if (operation.onlyFrees() ? write.footprint().isTransaction() : !operation.does(Action.CHANGE_RULES)) {
                operation.actions().forEach(action -> add(action, operation));
            }
        }
        mergeAmounts();
    }

    /** Sorts the amounts, and adds up those of the same account and thing. */
    private void mergeAmounts() {
        amounts.sort(BY_ACCOUNT_AND_THING);
        int count = 0;
        for (int i = 0; i < amounts.size(); i++) {
            Amount next = amounts.get(i);
            if (count > 0 && BY_ACCOUNT_AND_THING.compare(amounts.get(count - 1), next) == 0) {
                next = new Amount(
                        next.account(), next.thing(), amounts.get(--count).amount() + next.amount());
            }
            amounts.set(count++, next);
        }
        while (amounts.size() > count) {
            amounts.removeLast();
        }
    }

    /** One delta for each way in which the write may run. {@code serial} differs between calls. */
    static List<QuotaDelta> of(PendingCall write, StateMachine state, long serial) {
        List<QuotaDelta> deltas = List.of();
        for (List<Operation> branch : write.footprint().branches()) {
            deltas = with(deltas, new QuotaDelta(state, write, branch, serial));
        }
        return deltas;
    }

    /** One amount for each account and thing. The amounts of an account are adjacent. */
    List<Amount> amounts() {
        return amounts;
    }

    /** The {@link SessionOwner} that new nodes count for. Nobody for operators, who must be able to manage ACLs with any quotas. */
    String caller() {
        if (caller == null) {
            caller = ClientCall.isOperator(call.principal()) ? "" : SessionOwner.endFor(call.principal());
        }
        return caller;
    }

    private void add(Action action, Operation operation) {
        int bytes = operation.content() == null ? 0 : operation.content().length();
        switch (action) {
            case CREATE -> create(operation.node(), bytes);
            // The file that is there now may be deleted before this write is applied.
            case CREATE_NEW ->
                write(operation.node(), Math.max(bytes, find(operation.node()).bytes()));
            // No other write gets the same sequential name. A valid name has no line feed.
            case CREATE_NUMBERED -> create(new Name(operation.node() + "\n" + serial + " " + nodes.size()), bytes);
            case WRITE -> {
                if (operation.content() != null) {
                    write(operation.node(), bytes);
                }
            }
            case DELETE -> delete(operation.node());
            case LOCK -> lock(operation);
            case UNLOCK -> unlock(operation.node());
            case OPEN_HANDLE ->
                add(QUOTAS_SESSION_HANDLES, session(), keyOr(operation.handle().toString()), 1);
            case OPEN_SESSION ->
                add(QUOTAS_PRINCIPAL_SESSIONS, SessionOwner.of(operation.session()), keyOr(operation.session()), 1);
            case CREATE_PARENTS,
                    WAIT,
                    UNLOCK_ALL,
                    SET_ACL,
                    CHANGE_RULES,
                    CHANGE_HISTORY,
                    RAISE_REVISION,
                    CLOSE_HANDLE,
                    END_SESSION,
                    END_SESSION_LATER -> {}
        }
    }

    private String session() {
        return call.session() == null ? "" : call.session();
    }

    /** A retry has another id, but opens nothing more. */
    private String keyOr(String id) {
        return call.idempotency() == null ? id : call.idempotency().key();
    }

    /** What is below a deleted directory is not counted. A lock in use keeps an empty node. */
    private void delete(Name name) {
        Left node = find(name);
        if (node.bytes() != ABSENT && (locks.getOrDefault(name, false) || usage.isLockInUse(name))) {
            write(name, 0);
        } else if (node.bytes() != ABSENT) {
            change(name, node.creator(), -1, -node.bytes());
            nodes = with(nodes, name, new Left(ABSENT, ""));
        }
    }

    private void lock(Operation operation) {
        Name name = operation.node();
        if (session().isEmpty() || hasLock(name)) {
            return;
        }
        locks = with(locks, name, true);
        add(QUOTAS_SESSION_LOCKS, session(), name.path(), 1);
        if (operation.does(Action.WAIT) && usage.mayMakeWait(name, ((Request.Acquire) operation.request()).mode())) {
            add(QUOTAS_LOCK_WAITERS, name.path(), session(), 1);
        }
    }

    private void unlock(Name name) {
        if (hasLock(name)) {
            locks = with(locks, name, false);
            add(QUOTAS_SESSION_LOCKS, session(), name.path(), -1);
        }
    }

    private boolean hasLock(Name name) {
        Boolean has = locks.get(name);
        return has == null ? usage.hasOrAwaitsLock(session(), name) : has;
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
            nodes = with(nodes, name, new Left(bytes, before.creator()));
        }
    }

    /** Creates the node and the directories above it, as far as they are missing. No request makes a parent with a long name. */
    private void create(Name name, int bytes) {
        int length = bytes;
        for (Name at = name;
                at != null && (at.equals(name) || !at.isLong()) && find(at).bytes() == ABSENT;
                at = at.parent()) {
            change(at, caller(), 1, length);
            nodes = with(nodes, at, new Left(length, caller()));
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
            amounts.add(new Amount(new Account(quota, of), thing, amount));
        }
    }
}
