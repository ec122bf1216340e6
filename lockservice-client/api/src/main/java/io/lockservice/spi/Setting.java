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
    /** Whether the client learns the other replicas from the cell, and calls the leader directly. */
    DISCOVER_REPLICAS("lockservice.client.follow-leader", ""),
    /** Whether registrations and watches go on in the background after a temporary error at their start. */
    START_IN_BACKGROUND("lockservice.start-in-background", ""),
    /** The client name that others see beside this program's locks. */
    NAME("", ""),
    /** How long the cell keeps the locks and registrations of a program that has stopped renewing them. */
    LEASE("", ""),
    /** How long a call tries to reach the cell. */
    TIMEOUT("", ""),
    /** The percentage by which the client shortens a lease to allow for clock drift. */
    DRIFT_PERCENT("", ""),

    /** The directory of the names that do not begin with a slash. */
    BASE_DIRECTORY("lockservice.base-directory", "");

    private final String property;
    private final String variable;

    Setting(String property, String variable) {
        this.property = property;
        this.variable = variable;
    }

    /** The system property, which the Spring Boot starter reads too; empty if there is none. */
    public String property() {
        return property;
    }

    /** The environment variable; empty if there is none. */
    public String variable() {
        return variable;
    }
}
