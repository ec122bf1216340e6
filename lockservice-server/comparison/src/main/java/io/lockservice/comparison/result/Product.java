package io.lockservice.comparison.result;

/** The compared systems. */
public enum Product {
    LOCKSERVICE("lockservice"),
    ETCD("etcd"),
    ZOOKEEPER("ZooKeeper"),
    /** A cell that is used by ZooKeeper's clients. */
    ZOOKEEPER_PORT("cell's port"),
    /** A cell with {@code tls.engine: boringssl}. */
    BORINGSSL("with BoringSSL"),
    CONSUL("Consul"),
    /** A cell with TLS and ACLs. */
    SECURED_LOCKSERVICE("secured lockservice"),
    /** etcd with TLS and authentication. */
    SECURED_ETCD("secured etcd");

    private final String label;

    Product(String label) {
        this.label = label;
    }

    /** Whether its servers are those of lockservice. */
    public boolean isCell() {
        return this == LOCKSERVICE || this == ZOOKEEPER_PORT || this == BORINGSSL || this == SECURED_LOCKSERVICE;
    }

    /** Whether its servers use TLS and ACLs in any part. */
    public boolean isSecured() {
        return this == SECURED_LOCKSERVICE || this == SECURED_ETCD;
    }

    /** Its name as it is written. */
    @Override
    public String toString() {
        return label;
    }
}
