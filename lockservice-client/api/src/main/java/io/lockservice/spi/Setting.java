package io.lockservice.spi;

/** The settings of {@link io.lockservice.LockService.Builder}. */
public enum Setting {
    /** The URLs of some or all replicas, separated by commas. Default: the cell on this machine, at the ports 7301 to 7303. */
    URLS("lockservice.urls", "LOCKSERVICE_CELL"),
    /** The id of the only cell to use. Default: the first cell that serves the client. */
    CELL_ID("lockservice.cell-id", "LOCKSERVICE_CELL_ID"),
    /** The PEM file of the CA that signed the replicas' certificates. Default: the CAs that the runtime trusts. */
    AUTHORITY("lockservice.authority", "LOCKSERVICE_AUTHORITY"),
    /** The PEM file with the client's own certificate. */
    CERTIFICATE("lockservice.certificate", "LOCKSERVICE_CERTIFICATE"),
    /** The PEM file with the key of the client's certificate. */
    KEY("lockservice.key", "LOCKSERVICE_KEY"),
    /** The token with which the client authenticates. */
    BEARER_TOKEN("lockservice.bearer-token", "LOCKSERVICE_BEARER_TOKEN"),
    /** A file with the token. The client reads it again when it changes. */
    BEARER_TOKEN_FILE("lockservice.bearer-token-file", "LOCKSERVICE_BEARER_TOKEN_FILE"),
    /** Whether the client discovers the other replicas from the cell, and sends its requests directly to the leader. */
    DISCOVER_REPLICAS("lockservice.client.follow-leader", ""),
    /** Whether registrations and watches keep retrying in the background if they encounter a temporary error when they start. */
    START_IN_BACKGROUND("lockservice.start-in-background", ""),
    /** The client name that other clients and operators see next to this client's locks. */
    NAME("", ""),
    /** The lease (TTL): how long the cell keeps a client's locks and registrations after the client has stopped renewing them. */
    LEASE("", ""),
    /** How long a call tries to reach the cell. */
    TIMEOUT("", ""),
    /** The percentage by which the client shortens a lease to allow for clock drift. */
    DRIFT_PERCENT("", ""),

    /** The directory against which names that do not begin with a slash are resolved. */
    BASE_DIRECTORY("lockservice.base-directory", "");

    private final String property;
    private final String variable;

    Setting(String property, String variable) {
        this.property = property;
        this.variable = variable;
    }

    /** Returns the name of the system property, which the Spring Boot starter also reads, or an empty string if there is none. */
    public String property() {
        return property;
    }

    /** Returns the name of the environment variable, or an empty string if there is none. */
    public String variable() {
        return variable;
    }
}
