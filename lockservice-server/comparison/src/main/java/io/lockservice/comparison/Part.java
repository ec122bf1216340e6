package io.lockservice.comparison;

import io.lockservice.comparison.result.Product;
import java.util.List;
import java.util.Locale;

/** The measurements that share their servers. */
enum Part {
    PLAIN,
    TLS,
    DISK,
    HTTP,
    STORM,
    RESTART,
    ROLLING,
    FOOTPRINT,
    REGISTRY,
    SCALING,
    LANGUAGES,
    FILES,
    SESSIONS;

    /** The systems, in the order of their turns. */
    List<Product> products() {
        return switch (this) {
            case PLAIN -> List.of(Product.LOCKSERVICE, Product.ETCD, Product.ZOOKEEPER, Product.ZOOKEEPER_PORT);
            case STORM -> List.of(Product.LOCKSERVICE, Product.BORINGSSL, Product.ETCD, Product.ZOOKEEPER);
            case HTTP -> List.of(Product.LOCKSERVICE, Product.ETCD, Product.CONSUL);
            case REGISTRY -> List.of(Product.LOCKSERVICE, Product.CONSUL);
            case LANGUAGES ->
                List.of(Product.LOCKSERVICE, Product.ETCD, Product.SECURED_LOCKSERVICE, Product.SECURED_ETCD);
            default -> List.of(Product.LOCKSERVICE, Product.ETCD, Product.ZOOKEEPER);
        };
    }

    boolean usesTls(Product product) {
        return this == TLS || this == STORM || product.isSecured();
    }

    boolean isInManual() {
        return this != FILES && this != SESSIONS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
