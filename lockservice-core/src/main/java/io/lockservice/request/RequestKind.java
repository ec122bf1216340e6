package io.lockservice.request;

import static io.lockservice.request.RequestKind.Callers.ANYBODY;
import static io.lockservice.request.RequestKind.Callers.AUTHENTICATED;
import static io.lockservice.request.RequestKind.Callers.OPERATORS;
import static io.lockservice.request.RequestKind.Callers.OWNER;
import static io.lockservice.request.RequestKind.Callers.OWNER_OR_OPERATORS;
import static io.lockservice.request.RequestKind.Callers.SELF_OR_OPERATORS;
import static io.lockservice.request.RequestKind.Group.LOCK;
import static io.lockservice.request.RequestKind.Group.LONG_READ;
import static io.lockservice.request.RequestKind.Group.SESSION;
import static io.lockservice.request.RequestKind.Group.SHORT_READ;
import static io.lockservice.request.RequestKind.Group.WRITE;
import static io.lockservice.wire.Feature.ACL_QUESTIONS;
import static io.lockservice.wire.Feature.CLOSING;
import static io.lockservice.wire.Feature.DESCENDANTS;
import static io.lockservice.wire.Feature.FORCED_TOKENS;
import static io.lockservice.wire.Feature.HISTORY;
import static io.lockservice.wire.Feature.LEDGERS;
import static io.lockservice.wire.Feature.LEVELS;
import static io.lockservice.wire.Feature.OBSERVERS;
import static io.lockservice.wire.Feature.PARTS;
import static io.lockservice.wire.Feature.RAISED_COUNTS;
import static io.lockservice.wire.Feature.ZNODE_ROOT;

import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.wire.Feature;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fixed facts of each request. Code that needs a case for each kind uses a switch without a default, so the compiler names
 * every place that a new row has to reach.
 */
public enum RequestKind {
    // The type, its tag in the log and on the bus, the feature that has added it, its group, who may send it, its
    // action in the audit log.
    KEEP_ALIVE(Request.KeepAlive.class, 1, null, SESSION, OWNER, null),
    OPEN_SESSION(Request.OpenSession.class, 2, null, SESSION, ANYBODY, null),
    CLOSE_SESSION(Request.CloseSession.class, 3, null, SESSION, OWNER_OR_OPERATORS, "end-session"),
    ACQUIRE(Request.Acquire.class, 4, null, LOCK, ANYBODY, null),
    RELEASE(Request.Release.class, 5, null, LOCK, ANYBODY, null),
    FORCE_RELEASE(Request.ForceRelease.class, 6, null, LOCK, AUTHENTICATED, "force-release"),
    FORCE_RELEASE_OF_TOKENS(Request.ForceRelease.class, 80, FORCED_TOKENS, LOCK, AUTHENTICATED, "force-release"),
    WRITE_FILE(Request.WriteFile.class, 7, null, WRITE, ANYBODY, null),
    MAKE_DIRECTORY(Request.MakeDirectory.class, 8, null, WRITE, ANYBODY, null),
    DELETE_NODE(Request.DeleteNode.class, 9, null, WRITE, ANYBODY, null),
    GET_SESSION(Request.GetSession.class, 10, null, LONG_READ, OWNER_OR_OPERATORS, null),
    LIST_SESSIONS(Request.ListSessions.class, 11, null, LONG_READ, AUTHENTICATED, null),
    GET_LOCK(Request.GetLock.class, 12, null, LONG_READ, ANYBODY, null),
    LIST_LOCKS(Request.ListLocks.class, 13, null, LONG_READ, ANYBODY, null),
    CHECK_SEQUENCER(Request.CheckSequencer.class, 14, null, SHORT_READ, ANYBODY, null),
    READ_FILE(Request.ReadFile.class, 15, null, SHORT_READ, ANYBODY, null),
    GET_STAT(Request.GetStat.class, 16, null, SHORT_READ, ANYBODY, null),
    LIST_CHILDREN(Request.ListChildren.class, 17, null, LONG_READ, ANYBODY, null),
    GET_CELL(Request.GetCell.class, 18, null, SHORT_READ, ANYBODY, null),
    READ_EVENTS(Request.ReadEvents.class, 19, null, LONG_READ, ANYBODY, null),
    TRANSACTION(Request.Transaction.class, 20, null, WRITE, ANYBODY, null),
    SET_ACL(Request.SetAcl.class, 21, null, WRITE, ANYBODY, "set-acl"),
    GET_ACL(Request.GetAcl.class, 22, null, SHORT_READ, ANYBODY, null),
    OPEN_HANDLE(Request.OpenHandle.class, 23, null, WRITE, ANYBODY, null),
    CLOSE_HANDLE(Request.CloseHandle.class, 24, null, WRITE, ANYBODY, null),
    CACHED(Request.Cached.class, 25, null, LONG_READ, ANYBODY, null),
    REGISTER(Request.Register.class, 26, null, WRITE, ANYBODY, null),
    TEST_ACL(Request.TestAcl.class, 27, ACL_QUESTIONS, SHORT_READ, ANYBODY, null),
    SET_ACL_OF_TREE(Request.SetAcl.class, 28, CLOSING, WRITE, ANYBODY, "set-acl"),
    MAKE_ACLS_STRICT(Request.CloseCell.class, 29, CLOSING, WRITE, OPERATORS, "close-cell"),
    SET_ACL_RULE(Request.SetAclRule.class, 30, CLOSING, WRITE, OPERATORS, "set-acl-rule"),
    REMOVE_ACL_RULE(Request.RemoveAclRule.class, 31, CLOSING, WRITE, OPERATORS, "remove-acl-rule"),
    CHECK_ACLS(Request.CheckAcls.class, 32, CLOSING, LONG_READ, OPERATORS, null),
    LIST_SESSIONS_OF_ONE(Request.ListSessions.class, 33, CLOSING, LONG_READ, AUTHENTICATED, null),
    LIST_DESCENDANTS(Request.ListDescendants.class, 34, DESCENDANTS, LONG_READ, ANYBODY, null),
    CREATE_FILE(Request.CreateFile.class, 35, LEDGERS, WRITE, ANYBODY, null),
    UPDATE_FILE(Request.UpdateFile.class, 36, LEDGERS, WRITE, ANYBODY, null),
    EXPECT(Request.Expect.class, 37, LEDGERS, SHORT_READ, ANYBODY, null),
    GET_USAGE(Request.GetUsage.class, 39, CLOSING, LONG_READ, SELF_OR_OPERATORS, null),
    ADD_REPLICA(Request.AddReplica.class, 40, null, WRITE, OPERATORS, "add-replica"),
    REMOVE_REPLICA(Request.RemoveReplica.class, 41, null, WRITE, OPERATORS, "remove-replica"),
    ADD_OBSERVER(Request.AddObserver.class, 44, OBSERVERS, WRITE, OPERATORS, "add-observer"),
    SET_VOTE(Request.SetVote.class, 45, OBSERVERS, WRITE, OPERATORS, "change-role"),
    MOVE_LEADER(Request.MoveLeader.class, 42, null, WRITE, OPERATORS, "move-leader"),
    FINISH_UPGRADE(Request.FinishUpgrade.class, 43, LEVELS, WRITE, OPERATORS, "finish-upgrade"),
    GET_PART_OF_SESSION(Request.GetSession.class, 50, PARTS, LONG_READ, OWNER_OR_OPERATORS, null),
    GET_PART_OF_LOCK(Request.GetLock.class, 51, PARTS, LONG_READ, ANYBODY, null),
    LIST_PARTS_OF_LOCKS(Request.ListLocks.class, 52, PARTS, LONG_READ, ANYBODY, null),
    RAISE_REVISION(Request.RaiseRevision.class, 53, ZNODE_ROOT, WRITE, ANYBODY, "raise-revision"),
    RAISE_COUNTS(Request.RaiseCounts.class, 70, RAISED_COUNTS, WRITE, ANYBODY, null),
    SET_HISTORY_RULE(Request.SetHistoryRule.class, 54, HISTORY, WRITE, AUTHENTICATED, "set-history-rule"),
    REMOVE_HISTORY_RULE(Request.RemoveHistoryRule.class, 55, HISTORY, WRITE, AUTHENTICATED, "remove-history-rule"),
    ERASE_HISTORY(Request.EraseHistory.class, 56, HISTORY, WRITE, AUTHENTICATED, "erase-history"),
    LIST_HISTORY_RULES(Request.ListHistoryRules.class, 57, HISTORY, LONG_READ, ANYBODY, null),
    LIST_VERSIONS(Request.ListVersions.class, 58, HISTORY, LONG_READ, ANYBODY, null),
    READ_VERSION(Request.ReadVersion.class, 59, HISTORY, SHORT_READ, ANYBODY, null),
    PLAN_ROLLBACK(Request.PlanRollback.class, 60, HISTORY, LONG_READ, ANYBODY, null);

    /** How metrics count a request. A step builds only a limited number of long replies. */
    public enum Group {
        SHORT_READ,
        LONG_READ,
        WRITE,
        LOCK,
        SESSION
    }

    /** Who may send a request. ACLs can still refuse it. */
    public enum Callers {
        ANYBODY,
        AUTHENTICATED,
        /** The owner of {@link Operation#session}. */
        OWNER,
        OWNER_OR_OPERATORS,
        /** The principal in {@link Operation#target}, and operators. */
        SELF_OR_OPERATORS,
        OPERATORS
    }

    /** This tag stands before the request of a call in the files view, so no kind may have it. */
    public static final int FILES_VIEW_TAG = 71;

    private static final Set<RequestKind> OF_THE_STATE_ALONE = EnumSet.of(
            READ_FILE,
            GET_STAT,
            EXPECT,
            LIST_CHILDREN,
            LIST_DESCENDANTS,
            CHECK_SEQUENCER,
            READ_EVENTS,
            GET_ACL,
            TEST_ACL,
            CHECK_ACLS,
            LIST_HISTORY_RULES,
            LIST_VERSIONS);

    /** Only looked up, never iterated. */
    private static final Map<Class<?>, RequestKind> BY_TYPE = new HashMap<>();

    private static final @Nullable RequestKind[] BY_TAG = new RequestKind[256];

    static {
        for (RequestKind kind : values()) {
            Check.that(
                    BY_TAG[kind.tag] == null && kind.tag != FILES_VIEW_TAG,
                    "each kind of request has a tag of its own");
            BY_TAG[kind.tag] = kind;
            BY_TYPE.putIfAbsent(kind.type, kind);
        }
    }

    private final Class<? extends Request> type;
    private final int tag;
    private final @Nullable Feature feature;
    private final Group group;
    private final Callers callers;
    private final @Nullable String auditAction;

    RequestKind(
            Class<? extends Request> type,
            int tag,
            @Nullable Feature feature,
            Group group,
            Callers callers,
            @Nullable String auditAction) {
        this.type = type;
        this.tag = tag;
        this.feature = feature;
        this.group = group;
        this.callers = callers;
        this.auditAction = auditAction;
    }

    /** A field that a later version has added to a request makes a kind of its own. */
    public static RequestKind of(Request request) {
        if (request instanceof Request.SetAcl set && set.recursive()) {
            return SET_ACL_OF_TREE;
        } else if (request instanceof Request.ListSessions list && list.principal() != null) {
            return LIST_SESSIONS_OF_ONE;
        } else if (request instanceof Request.GetSession get && get.limit() > 0) {
            return GET_PART_OF_SESSION;
        } else if (request instanceof Request.GetLock get && get.entries() > 0) {
            return GET_PART_OF_LOCK;
        } else if (request instanceof Request.ListLocks list && (list.entries() > 0 || list.contended())) {
            return LIST_PARTS_OF_LOCKS;
        } else if (request instanceof Request.ForceRelease force
                && !force.tokens().isEmpty()) {
            return FORCE_RELEASE_OF_TOKENS;
        }
        return Check.present(BY_TYPE.get(request.getClass()), "each request has a row in RequestKind");
    }

    /** The kind with this tag, from 0 to 255, or null if there is none. */
    public static @Nullable RequestKind withTag(int tag) {
        return BY_TAG[tag];
    }

    public Class<? extends Request> type() {
        return type;
    }

    /** Tags are part of the format: never reuse one. */
    public int tag() {
        return tag;
    }

    /** Null if every version knows the request. {@link Footprint#feature} also looks into a transaction. */
    @Nullable
    Feature feature() {
        return feature;
    }

    public Group group() {
        return group;
    }

    /**
     * Whether this is a read that a follower can answer. The other reads need what only the leader has: leases, lock-delays, the records
     * of caches, its clock, or its view of the replicas.
     */
    public boolean readsOnlyTheState() {
        return OF_THE_STATE_ALONE.contains(this);
    }

    public Callers callers() {
        return callers;
    }

    /** Null if only its node decides whether the request is audited. */
    public @Nullable String auditAction() {
        return auditAction;
    }
}
