package io.lockservice.request;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a request, or one part of a transaction, reads and may change. It can name more than the request will do in some state, but never
 * less. Only {@link Footprint} builds one, and it is immutable afterwards.
 */
public final class Operation {
    /** What the outcome depends on. */
    public enum Scope {
        /** No node. */
        NONE,
        NODE,
        /** The node and its children. */
        CHILDREN,
        /** The node and all below it. */
        TREE,
        /** The node, and the lines in any file of an ACL. */
        ACL_FILES,
        /** The holders of the node's lock. */
        HOLDERS,
        /** All locks at and below the name. */
        LOCKS,
        /** All that {@link Operation#session} has. */
        SESSION,
        /** Every node. */
        CELL
    }

    /** What the result, as a part of a transaction, takes from the node. A stat includes the attributes. */
    public enum Result {
        NOTHING,
        STAT,
        CONTENT
    }

    private static final Action[] ALL_ACTIONS = Action.values();

    private final Request request;
    private final RequestKind kind;
    private Scope scope = Scope.NONE;
    private @Nullable Name name;
    private @Nullable Name otherName;
    private @Nullable NameRange range;
    private List<Right> rights = List.of();

    /** A bit for each action. Each request is described several times on its way, so this allocates nothing more. */
    private int actions;

    private @Nullable Content content;
    private Map<String, String> attributes = Map.of();
    private @Nullable NamedAcls acls;
    private Condition condition = Condition.NONE;
    private Result result = Result.NOTHING;
    private @Nullable String session;
    private @Nullable HandleId handle;
    private @Nullable String target;
    private long waitMs;
    private boolean checksOwnerItself;
    private boolean isForced;

    Operation(Request request, RequestKind kind) {
        this.request = request;
        this.kind = kind;
    }

    Operation on(Scope read, Name node) {
        scope = read;
        name = node;
        return this;
    }

    Operation on(Scope read) {
        scope = read;
        return this;
    }

    /** For a name in the request that is not that of its node: a rule or a cursor. */
    Operation naming(@Nullable Name other) {
        otherName = other;
        return this;
    }

    Operation over(@Nullable NameRange names) {
        range = names;
        return this;
    }

    Operation needs(List<Right> needed) {
        rights = needed;
        return this;
    }

    Operation may(Action action) {
        return mayIf(true, action);
    }

    Operation mayIf(boolean does, Action action) {
        actions |= does ? action.bit() : 0;
        return this;
    }

    Operation storing(@Nullable Content bytes, Map<String, String> texts) {
        content = bytes;
        attributes = texts;
        return this;
    }

    Operation setting(NamedAcls names) {
        acls = names;
        return this;
    }

    Operation onlyIf(Condition expected) {
        condition = expected;
        return this;
    }

    Operation returning(Result taken) {
        result = taken;
        return this;
    }

    Operation ofSession(String id) {
        session = id;
        return this;
    }

    Operation ofHandle(HandleId id) {
        handle = id;
        return this;
    }

    Operation about(@Nullable String text) {
        target = text;
        return this;
    }

    Operation waiting(long ms) {
        waitMs = ms;
        return this;
    }

    Operation checkingOwnerItself() {
        checksOwnerItself = true;
        return this;
    }

    Operation forcedIf(boolean force) {
        isForced = force;
        return this;
    }

    public Request request() {
        return request;
    }

    public RequestKind kind() {
        return kind;
    }

    public Scope scope() {
        return scope;
    }

    /** Null if the operation is about no node. */
    public @Nullable Name name() {
        return name;
    }

    /** The {@link #name} of an operation that is known to have one. */
    public Name node() {
        return Check.present(name, "the operation is about a node");
    }

    /** Whether the request has a name that {@linkplain Name#isLong is long}. */
    public boolean hasLongName() {
        return (name != null && name.isLong()) || (otherName != null && otherName.isLong());
    }

    /** The names that a recursive write reaches, or null. */
    public @Nullable NameRange range() {
        return range;
    }

    /** The rights that the caller needs to the node and to the range, in the order in which they are checked. */
    public List<Right> rights() {
        return rights;
    }

    public List<Action> actions() {
        List<Action> all = new ArrayList<>(Integer.bitCount(actions));
        for (int rest = actions; rest != 0; rest &= rest - 1) {
            all.add(ALL_ACTIONS[Integer.numberOfTrailingZeros(rest)]);
        }
        return all;
    }

    public boolean does(Action action) {
        return (actions & action.bit()) != 0;
    }

    public boolean isWrite() {
        return actions != 0;
    }

    /** Whether the node may be created. */
    public boolean creates() {
        return does(Action.CREATE) || does(Action.CREATE_NEW) || does(Action.CREATE_NUMBERED);
    }

    /** Whether the node, its lock or its ACLs may change. To open a handle changes none of these. */
    public boolean changesNode() {
        return name != null && isWrite() && !does(Action.CHANGE_HISTORY) && (creates() || !does(Action.OPEN_HANDLE));
    }

    /** Whether the state can grow by more than an outcome and events. */
    public boolean addsData() {
        return any(Action.Balance.ADDS) || (range != null && does(Action.SET_ACL));
    }

    /** Whether the operation releases, deletes or closes something, and does nothing else. */
    public boolean onlyFrees() {
        return any(Action.Balance.FREES) && !any(Action.Balance.ADDS) && !any(Action.Balance.NEITHER);
    }

    private boolean any(Action.Balance balance) {
        for (int rest = actions; rest != 0; rest &= rest - 1) {
            if (ALL_ACTIONS[Integer.numberOfTrailingZeros(rest)].balance == balance) {
                return true;
            }
        }
        return false;
    }

    /** The content that the node gets, or null if the operation brings none. */
    public @Nullable Content content() {
        return content;
    }

    /** The attributes that the node gets, or the metadata of a new session. */
    public Map<String, String> attributes() {
        return attributes;
    }

    /** The ACLs of {@link Action#SET_ACL}, or null. */
    public @Nullable NamedAcls acls() {
        return acls;
    }

    /** The operation changes nothing unless the node meets this condition. */
    public Condition condition() {
        return condition;
    }

    public Result result() {
        return result;
    }

    /** The session that a request about one names. That of the call is in {@code ClientCall}. */
    public String session() {
        return Check.present(session, "the operation is about a session");
    }

    /** The handle of {@link Action#OPEN_HANDLE} and {@link Action#CLOSE_HANDLE}. */
    public HandleId handle() {
        return Check.present(handle, "the operation is about a handle");
    }

    /** What logs name: a node, a rule, a replica or a principal. Empty if there is none. It is never a secret. */
    public String target() {
        return target != null ? target : name == null ? "" : name.path();
    }

    /** How long the reply may wait for a lock or an event. */
    public long waitMs() {
        return waitMs;
    }

    /** Whether the operation has its own rule for the registrations of other principals, which then replaces the usual one. */
    public boolean checksOwnerItself() {
        return checksOwnerItself;
    }

    /** Whether an operator has asked to skip a safety check. */
    public boolean isForced() {
        return isForced;
    }
}
