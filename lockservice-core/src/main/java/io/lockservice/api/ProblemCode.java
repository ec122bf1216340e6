package io.lockservice.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The kinds of problems. Each has an HTTP status, a title and advice for users, and says whether the failed call may nevertheless take
 * effect.
 */
public enum ProblemCode {
    BAD_REQUEST(
            400,
            Decided.BY_REQUEST,
            "The request is not valid",
            "`field` names what is wrong; `detail` says what is allowed."),
    BAD_NAME(
            400,
            Decided.BY_REQUEST,
            "Not a valid name",
            "A name is /ls/<cell>/<component>/...: components of 1 to 255 bytes without '/' and control characters,"
                    + " not '.' or '..'; at most 1,024 bytes and 32 components in all. Below /ls/<cell>/zookeeper, a name has up to"
                    + " 16,384 bytes and 1,024 components of any length."),
    UNAUTHENTICATED(
            401,
            Decided.BEFORE_REPLICATION,
            "Authentication is required",
            "`detail` says what the cell accepts: a client certificate, or a token in the header Authorization. Its operators"
                    + " issue both. If the credentials ended while a write waited, `detail` says that it may have been done. Otherwise this"
                    + " attempt did nothing, but an earlier one may still be executed."),
    PERMISSION_DENIED(
            403,
            Decided.BY_STATE_MACHINE,
            "Permission denied",
            "`detail` says which right is missing. Some requests are only for operators. If an ACL of a node does not list you:"
                    + " GET /v1/acls/<name> names its ACLs; the file /ls/<cell>/acl/<ACL> lists who"
                    + " is allowed, one principal per line."),
    NO_SUCH_NODE(
            404,
            Decided.BY_STATE_MACHINE,
            "There is no such node",
            "`detail` names the missing node. If it is a lock, nobody holds it: by default, the node of a lock exists only while"
                    + " it is in use. If it is the parent of a new node, create it first. PUT of a file or a directory does that"
                    + " with ?parents=true."),
    NOT_FOUND(
            404,
            Decided.BEFORE_REPLICATION,
            "There is no such resource",
            "`detail` says what is missing: a route, a handle, a rule or a replica. GET /openapi.yaml describes all routes."),
    METHOD_NOT_ALLOWED(
            405, Decided.BY_REQUEST, "Method not allowed", "The Allow header lists what this resource can do."),
    NOT_ACCEPTABLE(
            406,
            Decided.BY_REQUEST,
            "Not acceptable",
            "`detail` names the media type of the reply. Accept that type, or leave the Accept header out."),
    UNSUPPORTED_MEDIA_TYPE(
            415,
            Decided.BY_REQUEST,
            "Unsupported media type",
            "Send JSON as Content-Type: application/json, or leave the header out. Send no Content-Encoding."),
    LOCK_HELD(
            409,
            Decided.BY_STATE_MACHINE,
            "The lock is held",
            "`holders` lists who holds the lock. Wait for it with waitMs, or try again later with the same session."),
    LOCK_DELAYED(
            409,
            Decided.BY_STATE_MACHINE,
            "The lock is in its lock-delay",
            "The session that held it expired, but its requests may still reach the protected resource. `remainingMs` is the time left:"
                    + " wait with waitMs, or try again then."),
    DEADLOCK(
            409,
            Decided.BY_STATE_MACHINE,
            "The wait would be a deadlock",
            "`cycle` lists who waits for what. Release one of these locks, or always acquire locks in the same order."),
    NOT_HELD(
            409,
            Decided.BY_STATE_MACHINE,
            "The lock has no such holder",
            "A session can release only locks that it holds or waits for. A forced release gets this if no holder has one of its tokens."),
    NODE_EXISTS(
            409, Decided.BY_STATE_MACHINE, "The node exists", "Use another name, or write to the node that is there."),
    NOT_EMPTY(
            409,
            Decided.BY_STATE_MACHINE,
            "The directory is not empty",
            "Delete its children first. DELETE /v1/nodes/<name> does that with ?recursive=true."),
    NOT_A_FILE(
            409,
            Decided.BY_STATE_MACHINE,
            "Not a file",
            "The name is a directory: it has children but no content. List it, or name a file in it."),
    NOT_A_DIRECTORY(
            409,
            Decided.BY_STATE_MACHINE,
            "Not a directory",
            "The name, or one above it, is a file: only locks can be below it. Use another name."),
    CANNOT_ROLL_BACK(
            409,
            Decided.BEFORE_REPLICATION,
            "The rollback is not possible",
            "Nothing was done. `detail` says what is in the way."),
    CHANGE_IN_PROGRESS(
            409,
            Decided.BEFORE_REPLICATION,
            "Another change of the replicas is in progress",
            "One replica is added or removed at a time: see GET /v1/cell, and try again once no learner is left."),
    REPLICA_EXISTS(
            409,
            Decided.BEFORE_REPLICATION,
            "There is a replica with that id",
            "Use another id, or remove that replica first."),
    REPLICA_UNAVAILABLE(
            409,
            Decided.BEFORE_REPLICATION,
            "The replica cannot lead now",
            "The replica does not answer, does not vote, or is too far behind: see GET /v1/cell, and choose another."),
    REPLICA_TOO_OLD(
            409,
            Decided.BEFORE_REPLICATION,
            "A replica runs an older version",
            "`detail` names the replica. Upgrade every member, or remove those that are gone: GET /v1/cell shows their versions."
                    + " If all are upgraded, run `lockctl upgrade finish`."),
    QUORUM_AT_RISK(
            409,
            Decided.BEFORE_REPLICATION,
            "The cell could lose its quorum",
            "First bring back the replicas that do not answer. ?force=true removes this one anyway."),
    SESSION_EXPIRED(
            410,
            Decided.BY_STATE_MACHINE,
            "The session has ended",
            "The session expired, was closed, or never existed, and it holds nothing any more. To go on working, open a new session."
                    + " An earlier attempt of a write may have been executed: the idempotency keys of a session end with it, so read"
                    + " the state to find out."),
    COMPACTED(
            410,
            Decided.BEFORE_REPLICATION,
            "These events are no longer kept",
            "`oldestRevision` is the smallest `since` that can be answered. Read the current state, and continue from the"
                    + " Lockservice-Revision of that answer."),
    VERSION_GONE(
            410,
            Decided.BEFORE_REPLICATION,
            "That version is not kept",
            "`detail` names the file. GET /v1/history/<name> lists the versions that are kept."),
    UPGRADE_REQUIRED(
            426,
            Decided.BY_REQUEST,
            "This needs a WebSocket",
            "Open the channel with Upgrade: websocket. Without one, send single HTTP requests, which can do the same."),
    GENERATION_MISMATCH(
            412,
            Decided.BY_STATE_MACHINE,
            "The node is not at the expected generation",
            "`stat` describes the node as it is now. Read the node, then try again."),
    SEQUENCER_INVALID(
            412,
            Decided.BY_STATE_MACHINE,
            "The sequencer is not valid",
            "`reason` says why. The client that sent it no longer holds the lock and must stop."),
    CONTENT_TOO_LARGE(
            413,
            Decided.BEFORE_REPLICATION,
            "The content is too large",
            "`limit` is the largest size allowed, in bytes. `detail` says whether to send less or to ask for less."),
    WRONG_CELL(
            421,
            Decided.BY_REQUEST,
            "The name is in another cell",
            "Ask a replica of that cell, or begin the name with /ls/local, which stands for the cell that answers."),
    IDEMPOTENCY_MISMATCH(
            422,
            Decided.BY_REQUEST,
            "The idempotency key was used for another request",
            "A key names one request: use a new key for a new request."),
    SESSION_REQUIRED(
            428,
            Decided.BY_REQUEST,
            "A session is required",
            "Name your session in the header Lockservice-Session. POST /v1/sessions opens one."),
    QUOTA_EXCEEDED(
            429,
            Decided.BEFORE_REPLICATION,
            "A quota is used up",
            "Nothing was done. `quota` is the key in the configuration of the cell. Use less, or ask the operators for more."),
    RATE_LIMITED(
            429,
            Decided.BEFORE_REPLICATION,
            "Too many requests",
            "Nothing was done. Try again after Retry-After, and wait for locks and events instead of asking again and again."),
    NO_LEADER(
            503,
            Decided.UNDECIDED,
            "The cell has no leader",
            "Try again shortly. A write may have been done: retry it with the same Idempotency-Key to find out."),
    OVERLOADED(
            503,
            Decided.BEFORE_REPLICATION,
            "The replica is overloaded",
            "Nothing was done. Try again after Retry-After."),
    STORAGE_FULL(
            507,
            Decided.BEFORE_REPLICATION,
            "The cell is nearly full",
            "Requests that add data are refused until the replicas have free disk space and heap. Reads, keep-alives,"
                    + " releases and deletions still work."),
    TOO_STALE(
            503,
            Decided.BEFORE_REPLICATION,
            "The replica's state is too old",
            "The state may be older than maxStaleMs. Ask another replica."),
    INTERNAL(
            500,
            Decided.UNDECIDED,
            "Internal error of the replica",
            "The cause is in the log of the replica. A write may have been done: retry it with the same Idempotency-Key to find out."),
    URI_TOO_LONG(
            414,
            Decided.BY_REQUEST,
            "The request line is too long",
            "The first line of a request has at most 64 KiB: shorten the URL."),
    HEADERS_TOO_LARGE(
            431, Decided.BY_REQUEST, "The headers are too large", "Send fewer or shorter headers: 16 KiB in all."),
    WRONG_CELL_ID(
            421,
            Decided.BEFORE_REPLICATION,
            "The request is for another cell",
            "Nothing was done. Check the address. A cell that was restored or created again has a new id."),
    TIMED_OUT(
            503,
            Decided.UNDECIDED,
            "The request has timed out",
            "The cell has a leader. Try again, or allow more time. A write may have been done: retry it with the same Idempotency-Key to find out."),
    STOPPING(
            503,
            Decided.UNDECIDED,
            "The replica is stopping",
            "Ask another replica. A write may have been done: retry it with the same Idempotency-Key to find out.");

    /** The stage at which a call failed, which determines whether a retry can have a different outcome. */
    private enum Decided {
        /** The replicated state machine refused the call. A retry with the same idempotency key gets the same reply. */
        BY_STATE_MACHINE,

        /** The request itself is invalid, so the cell never executes it, however often it is retried. */
        BY_REQUEST,

        /**
         * A replica refused this attempt without putting it into the replicated log, for example under overload. Another attempt may
         * succeed, at another replica or a moment later.
         */
        BEFORE_REPLICATION,

        /** The outcome is unknown: the attempt that failed with this problem may have been executed, or may still be. */
        UNDECIDED
    }

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final int status;
    private final Decided whereDecided;
    private final String title;
    private final String advice;

    ProblemCode(int status, Decided whereDecided, String title, String advice) {
        this.status = status;
        this.whereDecided = whereDecided;
        this.title = title;
        this.advice = advice;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /**
     * Whether this refusal comes from the replicated state machine, and is therefore stored as the outcome of the write. A retry with the
     * same idempotency key then gets the same refusal.
     */
    public boolean kept() {
        return whereDecided == Decided.BY_STATE_MACHINE;
    }

    /**
     * Whether a replica can refuse an attempt with this code before the attempt reaches the replicated log. Such an attempt has no effect.
     * However, another attempt of the same call may already have been executed, or may be executed later.
     */
    public boolean isBeforeLog() {
        return whereDecided == Decided.BEFORE_REPLICATION;
    }

    /** Whether a call that failed with this problem may nevertheless have been executed, or may still be. */
    public boolean mayHaveRun() {
        return whereDecided == Decided.UNDECIDED;
    }

    /** Whether a replica has given the call up without an answer from the leader. */
    public boolean isUnanswered() {
        return this == NO_LEADER || this == TIMED_OUT || this == STOPPING;
    }

    /** A short title, the same for every problem of this code. */
    public String title() {
        return title;
    }

    /** What the user can do. */
    public String advice() {
        return advice;
    }

    /** The name used in JSON and in {@code /problems/<code>}. */
    public String label() {
        return label;
    }

    /** The code with this label, if there is one. */
    public static Optional<ProblemCode> ofLabel(String label) {
        return Arrays.stream(values())
                .filter(code -> code.label().equals(label))
                .findFirst();
    }
}
