package io.lockservice.wire;

/**
 * What the versions after the first have added. Code asks a feature, and compares no version numbers itself.
 *
 * <p>Some features change what a command does. Each command names the <em>rules</em> by which it is applied, so that every
 * replica gets the same result, whatever its version and configuration. Rules include all features with lower rules. A leader
 * uses the lowest rules that give the right result, so that earlier versions can read the log for as long as possible.
 *
 * <p>From version 8 on, such a feature needs no rules: the state uses it from the command that finishes the upgrade.
 */
public enum Feature {
    /** Only the leader checks the size of contents, before it proposes. Version 1 can read these commands. */
    CHECKED_SIZES(1, 2, Start.AT_ONCE),

    /** A file without an owner becomes permanent when a client writes content to it. Otherwise it goes with its lock. */
    CONTENT_STAYS(2, 3, Start.AT_ONCE),

    /** Acceptors tell the leader how long the leases are that they grant. */
    TOLD_LEASES(2),

    /** Replicas tell the leader their digests with their version, and that their heap is full. */
    REPORTS(2),

    /** A leader can ask for a call again under a new number. */
    RENUMBERING(2),

    /**
     * Actors of a session hold locks and wait for them. Directories that were made for a lock go with the last lock in them. A
     * lock can be made below a file.
     */
    ACTORS(3, 4, Start.AFTER_FINISH),

    /** Replicas tell each other their address, and the backup that was restored on them. */
    ADDRESSES(3),

    /**
     * No ACL applies to operators. A session takes over registrations and lock-delays only from sessions of the same principal.
     * New nodes remember who created them.
     */
    OWNERS(4, 5, Start.AT_ONCE),

    /** Refusals name a quota. */
    QUOTA_REFUSALS(4),

    /** A caller can ask what a principal may do. */
    ACL_QUESTIONS(4),

    /** A lock names the trace in which it was requested. Earlier versions show the trace as a part of the note. */
    TRACES(5, Feature.NO_RULES, Start.AFTER_FINISH),

    /** The state of the cell says whose disk is nearly full. */
    LOW_DISKS(5),

    /** The cell forgets the outcome of an earlier idempotency key that a call names. */
    FORGET_KEY(6, 6, Start.AFTER_FINISH),

    /** The reply to a keep-alive says how long it has waited. */
    KEEP_ALIVE_WAITS(6),

    /** The cluster version is in the log, and an operator finishes an upgrade. */
    LEVELS(7),

    /** Replicas tell the leader how much heap they have for the state. */
    TOLD_HEAPS(7),
    /** The leader tells a replica for whose cache entry the write of its client waits. */
    TOLD_READERS(7),

    /** A caller can list all nodes below a name. */
    DESCENDANTS(7),

    /**
     * The limit for the heap is in the log, so that events and refusals keep to it. A transaction that only reads can let the cell forget
     * a key.
     */
    HEAP_LIMIT(7, Feature.NO_RULES, Start.AFTER_FINISH),

    /** A checkpoint has one record for a whole block of events. */
    EVENT_BLOCKS(7, Feature.NO_RULES, Start.AFTER_FINISH),

    /**
     * A cell can have strict ACLs, and the ACLs of a tree can be set. The effect of strict ACLs depends on its state, not on the
     * rules of a command: earlier versions cannot read the log up to there.
     */
    CLOSING(7, Feature.NO_RULES, Start.AFTER_FINISH),

    /** Instances of services have a status, and the cell checks them. Earlier versions would hand out an instance that is not up. */
    STATUSES(7, Feature.NO_RULES, Start.AFTER_FINISH),
    /** A command leaves work that is more than a chunk to later commands. The size of a chunk is in the state. */
    CHUNKS(7, Feature.NO_RULES, Start.AFTER_FINISH),
    /** The leader writes the time into the log. From then on nodes and events have times and authors. */
    TIMES(7, Feature.NO_RULES, Start.AFTER_FINISH),
    /** A caller can read a part of a large session or lock, and list the locks that are contended. */
    PARTS(8),
    /** A replica that lags asks for a checkpoint, which may be cheaper than the log. */
    FRESH_CHECKPOINTS(8),
    /** The root of the znodes has no creator, and its writers can raise the revision. */
    ZNODE_ROOT(8, Feature.NO_RULES, Start.AFTER_FINISH),
    /** A word of an attribute can stand for a range of words. So an ACL of a znode can name a network. */
    WORD_RANGES(8, Feature.NO_RULES, Start.AFTER_FINISH),
    /** Nodes can have ledgers, and sessions have sequence numbers (turns). */
    LEDGERS(7, Feature.NO_RULES, Start.AFTER_FINISH),
    /** With strict ACLs, the principals that an ACL names drain and retire a service, and release a lock by force. */
    TEAM_RIGHTS(8, Feature.NO_RULES, Start.AFTER_FINISH),
    /**
     * Checks can send headers, which only their author reads, and can use gRPC. Replicas tell the leader why a check has failed, or that
     * they may not run it.
     */
    CHECK_DETAILS(8, Feature.NO_RULES, Start.AFTER_FINISH),
    /** Znodes can have long and deep names, and long attributes. Earlier versions cannot read a request with such a name. */
    LARGE_ZNODES(8, Feature.NO_RULES, Start.AFTER_FINISH),

    /** Files keep their earlier versions. */
    HISTORY(8, Feature.NO_RULES, Start.AFTER_FINISH),

    /** One request raises the counts of a ledger. The versions of a znode still match after they have started again at 0. */
    RAISED_COUNTS(9, Feature.NO_RULES, Start.AFTER_FINISH),

    /**
     * The history notes which revisions are one large deletion, which times a wrong clock has spoiled, and the ACLs of deleted nodes. A
     * looser rule brings back no version.
     */
    HISTORY_NOTES(9, Feature.NO_RULES, Start.AFTER_FINISH),

    /** The leader notes what is left of delayed closes and of long leases, and the next leader goes on from there. */
    TIMER_NOTES(9, Feature.NO_RULES, Start.AFTER_FINISH),

    /** The cell has an id, which replicas send with their messages. */
    CELL_IDS(9),

    /** A large message travels in pieces on a slow line, and its sender says that more is waiting. */
    PIECES(9),

    /** Replicas tell each other whom they hear, whether they can write, and their priority. The state of the cell shows that. */
    PEER_REPORTS(9),

    /** A follower asks the leader for its position, and then answers reads from its own state. */
    FOLLOWER_READS(10),

    /** A member can be an observer. Earlier versions cannot read a configuration that has one. */
    OBSERVERS(10, Feature.NO_RULES, Start.AFTER_FINISH),

    /** The cell opens a session for one lock or instance, and ends it with that. */
    IMPLICIT_SESSIONS(10, Feature.NO_RULES, Start.AFTER_FINISH),

    /** After an ephemeral write, the ephemeral file of another session belongs to the writer. */
    EPHEMERAL_TAKEOVER(10, Feature.NO_RULES, Start.AFTER_FINISH),

    /** A forced release can name the tokens of the holds that it ends. */
    FORCED_TOKENS(10, Feature.NO_RULES, Start.AFTER_FINISH),

    /** A call can ask for the files view, in which a node that exists only for locks is missing. */
    FILES_VIEW(10, Feature.NO_RULES, Start.AFTER_FINISH),

    /** In the files view, a deletion leaves the lock, and a new file at a locked name gets the present ACLs of its directory. */
    LOCKS_OUTLAST_FILES(11, Feature.NO_RULES, Start.AFTER_FINISH),

    /** A caller joins the implicit session of a lock only if it says the same about itself as the first one. */
    COMPARED_CALLERS(11, Feature.NO_RULES, Start.AFTER_FINISH);

    /**
     * The rules of commands that a leader of version 1 proposed. It did not check the size of every content; each replica refused
     * contents that were larger than its own configuration allowed.
     */
    public static final int FIRST_RULES = 1;

    private static final int NO_RULES = Integer.MAX_VALUE;
    private static final Feature[] ALL = values();

    /** When a cell starts to use a feature that all of its members know. */
    private enum Start {
        /** It leaves nothing in the log that earlier versions cannot read, or it corrects a wrong result that must not wait. */
        AT_ONCE,

        /** Once no member may go back to a version without it. */
        AFTER_FINISH
    }

    private final int version;
    private final int rules;
    private final Start start;

    /** A feature of messages. Two replicas use it if both know it. */
    Feature(int version) {
        this(version, NO_RULES, Start.AT_ONCE);
    }

    Feature(int version, int rules, Start start) {
        this.version = version;
        this.rules = rules;
        this.start = start;
    }

    /** The first version that knows this feature. */
    public int version() {
        return version;
    }

    /** Whether a replica that runs {@code other} knows this feature. */
    public boolean isKnownTo(int other) {
        return other >= version;
    }

    /** Whether a cell uses this feature only once no member may go back to a version without it. */
    public boolean waitsForFinish() {
        return start == Start.AFTER_FINISH;
    }

    /** The lowest rules that have this feature. It must be one that changes what a command does. */
    public int rules() {
        if (rules == NO_RULES) {
            throw new IllegalStateException(this + " does not change what a command does");
        }
        return rules;
    }

    /** Whether a command with these rules is applied with this feature. */
    public boolean isIn(int commandRules) {
        return commandRules >= rules;
    }

    /** The first version that can read a command with these rules, or 0 if this program cannot. */
    public static int versionThatReads(int commandRules) {
        for (Feature each : ALL) {
            if (each.rules == commandRules) {
                return each.version;
            }
        }
        return commandRules == FIRST_RULES ? Version.FIRST : 0;
    }
}
