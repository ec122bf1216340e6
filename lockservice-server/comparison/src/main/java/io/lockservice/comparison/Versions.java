package io.lockservice.comparison;

import io.lockservice.comparison.result.Product;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.Version;

/** Says what is compared, and on which machine. */
final class Versions {
    private Versions() {}

    /** Fails if the program of etcd is needed and cannot be run. */
    static List<String> describe(List<Product> products, String etcd) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(Runtime.getRuntime().availableProcessors() + " processors, Java "
                + Runtime.version().feature());
        if (products.contains(Product.ETCD)) {
            lines.add(etcd(etcd));
        }
        if (products.contains(Product.ZOOKEEPER) || products.contains(Product.ZOOKEEPER_PORT)) {
            lines.add("ZooKeeper Version: " + Version.getVersion());
        }
        return lines;
    }

    private static String etcd(String program) throws IOException {
        try {
            Process process = new ProcessBuilder(program, "--version").start();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return text.lines().findFirst().orElse("");
        } catch (IOException e) {
            throw new IOException(
                    "the server of etcd cannot be run. Install it and name it with --etcd, or leave it out with"
                            + " --systems: " + e.getMessage(),
                    e);
        }
    }
}
