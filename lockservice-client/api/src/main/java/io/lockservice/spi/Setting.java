package io.lockservice.spi;

/** The settings of {@link io.lockservice.LockService.Builder}. */
public enum Setting {
    URLS("lockservice.urls", "LOCKSERVICE_CELL"),
    CELL_ID("lockservice.cell-id", "LOCKSERVICE_CELL_ID"),
    AUTHORITY("lockservice.authority", "LOCKSERVICE_AUTHORITY"),
    CERTIFICATE("lockservice.certificate", "LOCKSERVICE_CERTIFICATE"),
    KEY("lockservice.key", "LOCKSERVICE_KEY"),
    BEARER_TOKEN("lockservice.bearer-token", "LOCKSERVICE_BEARER_TOKEN"),
    BEARER_TOKEN_FILE("lockservice.bearer-token-file", "LOCKSERVICE_BEARER_TOKEN_FILE"),
    DISCOVER_REPLICAS("lockservice.client.follow-leader", ""),
    NAME("", ""),
    LEASE("", ""),
    TIMEOUT("", ""),
    DRIFT_PERCENT("", "");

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
