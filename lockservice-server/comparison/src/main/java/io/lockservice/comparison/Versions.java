package io.lockservice.comparison;

import io.lockservice.comparison.etcd.Etcd;
import io.lockservice.comparison.report.Numbers;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.system.Programs;
import io.lockservice.comparison.workload.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.Version;

/** Says what is compared, how, and on which machine. */
final class Versions {
    private Versions() {}

    /** Fails if the program of a rival cannot be run. */
    static List<String> describe(Plan plan, Part part, Product product) throws IOException, InterruptedException {
        Settings settings = plan.settings();
        List<String> lines = new ArrayList<>(List.of(
                machine(),
                "--turns %d --seconds %s --warm-passes %d"
                        .formatted(settings.turns(), Numbers.text(settings.seconds()), settings.warmPasses())));
        lines.add(
                switch (product) {
                    case LOCKSERVICE, BORINGSSL, ZOOKEEPER_PORT, SECURED_LOCKSERVICE ->
                        "lockservice at " + commit(plan.sources());
                    case ETCD, SECURED_ETCD -> rival("etcd", plan.etcd()).replace(" Version:", "");
                    case CONSUL -> rival("consul", plan.consul());
                    case ZOOKEEPER -> "ZooKeeper " + Version.getVersion();
                });
        if ((product == Product.ETCD || product == Product.SECURED_ETCD)
                && part.usesTls(product)
                && !Etcd.hasPortForGrpc(Path.of(plan.etcd()))) {
            lines.add("this etcd has no separate port for gRPC, which would be faster with TLS");
        }
        if (part == Part.SCALING) {
            lines.add("a share is " + settings.share() + " cores");
        }
        return lines;
    }

    private static String machine() throws IOException {
        String model = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
        return "%d cores (%s), Linux %s, Java %s"
                .formatted(
                        Runtime.getRuntime().availableProcessors(),
                        model,
                        System.getProperty("os.version").split("-", -1)[0],
                        System.getProperty("java.version"));
    }

    private static String commit(Path sources) throws InterruptedException {
        String commit;
        try {
            commit = Programs.output(
                    "git", "-C", sources.toString(), "describe", "--always", "--exclude=*", "--dirty= with changes");
        } catch (IOException noGit) {
            commit = "";
        }
        return commit.isEmpty() ? "an unknown commit" : commit;
    }

    private static String rival(String name, String program) throws IOException, InterruptedException {
        try {
            return Programs.output(program, "--version").lines().findFirst().orElse(name);
        } catch (IOException e) {
            throw new IOException(
                    name + " cannot be run. Install it and name it with --" + name
                            + ", or leave it out with --systems: " + e.getMessage(),
                    e);
        }
    }
}
