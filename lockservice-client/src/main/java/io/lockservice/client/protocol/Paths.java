package io.lockservice.client.protocol;

import io.lockservice.api.PercentText;

/** The paths of the cell's HTTP API. The methods percent-encode names and ids. */
public final class Paths {
    public static final String ACL_CHECK = "/v1/acl-check";
    public static final String ACL_RULES = "/v1/acl-rules";
    public static final String ACLS = "/v1/acls";
    public static final String CELL = "/v1/cell";
    public static final String CELL_CHECKPOINT = CELL + "/checkpoint";
    public static final String CELL_FINISH_UPGRADE = CELL + "/upgrade/finish";
    public static final String CELL_LEADER = CELL + "/leader";
    public static final String CELL_REPLICAS = CELL + "/replicas";
    public static final String CHANNEL = "/v1/channel";
    public static final String EVENTS = "/v1/events";
    public static final String FILES = "/v1/files";
    public static final String HANDLES = "/v1/handles";
    public static final String HISTORY = "/v1/history";
    public static final String HISTORY_RULES = "/v1/history-rules";
    public static final String JOBS = "/v1/jobs";
    public static final String LOCKS = "/v1/locks";
    public static final String NODES = "/v1/nodes";
    public static final String ROLLBACK = "/v1/rollback";
    public static final String SEQUENCER_CHECK = "/v1/sequencers/check";
    public static final String SERVICES = "/v1/services";
    public static final String SESSIONS = "/v1/sessions";
    public static final String TRANSACTIONS = "/v1/txn";
    public static final String WHOAMI = "/v1/whoami";

    private Paths() {}

    /** The metadata of a node, or the node as a whole; {@code name} starts with {@code /ls/}. */
    public static String node(String name) {
        return NODES + PercentText.encode(name);
    }

    /** The content of a file. */
    public static String file(String name) {
        return FILES + PercentText.encode(name);
    }

    /** The lock of a node. */
    public static String lock(String name) {
        return LOCKS + PercentText.encode(name);
    }

    /** The record of a scheduled job. */
    public static String job(String name) {
        return JOBS + PercentText.encode(name);
    }

    /** The names of a node's ACLs. */
    public static String acl(String name) {
        return ACLS + PercentText.encode(name);
    }

    /** The rule for a name, or for the names with a prefix. */
    public static String aclRule(String name) {
        return ACL_RULES + PercentText.encode(name);
    }

    /** The versions of a file, or the changes in a directory. */
    public static String history(String name) {
        return HISTORY + PercentText.encode(name);
    }

    public static String historyRule(String name) {
        return HISTORY_RULES + PercentText.encode(name);
    }

    public static String rollback(String name) {
        return ROLLBACK + PercentText.encode(name);
    }

    /** The list of a principal's sessions; of all that the caller may see if {@code principal} is empty. */
    public static String sessionsOf(String principal) {
        return query(SESSIONS, parameter("principal", principal));
    }

    public static String handle(String id) {
        return HANDLES + "/" + PercentText.encode(id);
    }

    public static String session(String id) {
        return SESSIONS + "/" + PercentText.encode(id);
    }

    public static String keepAlive(String session) {
        return session(session) + "/keepalive";
    }

    public static String service(String name) {
        return SERVICES + "/" + PercentText.encode(name);
    }

    public static String instance(String service, String id) {
        return service(service) + "/" + PercentText.encode(id);
    }

    /**
     * Adds a query to a path, which may have one already. {@code parameters} have the form {@code x=y}; empty ones are left
     * out.
     */
    public static String query(String path, String... parameters) {
        String all = path;
        for (String parameter : parameters) {
            if (!parameter.isEmpty()) {
                all = all + (all.indexOf('?') < 0 ? '?' : '&') + parameter;
            }
        }
        return all;
    }

    /** The parameter {@code name=value}; empty if {@code value} is. */
    public static String parameter(String name, String value) {
        return value.isEmpty() ? "" : name + "=" + PercentText.encode(value);
    }
}
