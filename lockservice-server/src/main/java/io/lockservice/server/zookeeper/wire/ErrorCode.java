package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;

/** ZooKeeper's results. */
public enum ErrorCode {
    OK(0),
    RUNTIME_INCONSISTENCY(-2),
    MARSHALLING_ERROR(-5),
    UNIMPLEMENTED(-6),
    BAD_ARGUMENTS(-8),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    INVALID_ACL(-114),
    AUTH_FAILED(-115),
    NO_WATCHER(-121),
    RECONFIG_DISABLED(-123),
    SASL_REQUIRED(-124),
    QUOTA_EXCEEDED(-125);

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** The result for a problem of the cell. Throws {@link Disconnect} unless it is certain that nothing was done and that the session lives. */
    public static ErrorCode of(Problem problem) {
        return switch (problem.code()) {
            case NO_SUCH_NODE -> NO_NODE;
            case NODE_EXISTS -> NODE_EXISTS;
            case NOT_EMPTY -> NOT_EMPTY;
            case NOT_A_DIRECTORY -> NO_CHILDREN_FOR_EPHEMERALS;
            case GENERATION_MISMATCH -> BAD_VERSION;
            case PERMISSION_DENIED -> NO_AUTH;
            case BAD_REQUEST, BAD_NAME, NOT_A_FILE, CONTENT_TOO_LARGE -> BAD_ARGUMENTS;
            case QUOTA_EXCEEDED, STORAGE_FULL -> QUOTA_EXCEEDED;
            case REPLICA_TOO_OLD -> UNIMPLEMENTED;
            default -> throw new Disconnect(problem);
        };
    }
}
