package io.lockservice.comparison.result;

import java.util.List;

/** The compared systems. */
public enum Product {
    LOCKSERVICE("lockservice"),
    ETCD("etcd"),
    ZOOKEEPER("ZooKeeper"),
    /** A cell that is used by ZooKeeper's clients. */
    ZOOKEEPER_PORT("cell's port");

    /** The systems that are used by their own clients. */
    public static final List<Product> WITH_OWN_CLIENTS = List.of(LOCKSERVICE, ETCD, ZOOKEEPER);

    private final String label;

    Product(String label) {
        this.label = label;
    }

    /** Whether its servers are those of lockservice. */
    public boolean isCell() {
        return this == LOCKSERVICE || this == ZOOKEEPER_PORT;
    }

    /** Its name as it is written. */
    @Override
    public String toString() {
        return label;
    }
}
