package io.lockservice.comparison;

import io.lockservice.comparison.lockservice.Distribution;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Profiler;
import io.lockservice.comparison.system.Removal;
import io.lockservice.comparison.system.Servers;
import io.lockservice.comparison.system.SlowSyncs;
import io.lockservice.comparison.turn.Rotation;
import io.lockservice.comparison.workload.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a comparison, and the trials that they ask for. */
final class Comparison {
    /** Linux allows no less than a millisecond in each period. */
    private static final double MIN_SHARE = 0.1;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description =
                    "lockservice, etcd, zookeeper, zookeeper_port, boringssl, consul, secured_lockservice, secured_etcd;"
                            + " default all that a part has")
    private List<Product> products = List.of(Product.values());

    @Option(names = "--languages", split = ",", paramLabel = "NAME", description = "go, python, node; default all")
    private List<Language> languages = List.of(Language.GO, Language.PYTHON, Language.NODE);

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description = "measure only these: ${COMPLETION-CANDIDATES}")
    private List<Subject> only = List.of();

    @Option(
            names = "--size",
            paramLabel = "NUMBER",
            description = "how many clients, sessions or files, instead of the manual's numbers")
    private int size;

    @Option(names = "--turns", paramLabel = "NUMBER", description = "how often to measure each figure; default 3")
    private int turns = 3;

    @Option(names = "--storms", paramLabel = "NUMBER", description = "how many storms each system gets; default 1")
    private int storms = 1;

    @Option(names = "--seconds", paramLabel = "NUMBER", description = "the time for a short load; default 2")
    private double seconds = 2;

    @Option(names = "--warm-passes", paramLabel = "NUMBER", description = "the most passes of a warm-up; default 20")
    private int warmPasses = 20;

    @Option(names = "--share", paramLabel = "CORES", description = "for each server in scaling; default 0.15")
    private double share = 0.15;

    @Option(names = "--sync-ms", paramLabel = "NUMBER", description = "added to each sync in disk; default 5")
    private double syncMs = 5;

    @Option(names = "--patience", paramLabel = "MINUTES", description = "the most that one turn may take; default 7")
    private int patienceMinutes = 7;

    @Option(names = "--etcd", paramLabel = "FILE", description = "default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(names = "--consul", paramLabel = "FILE", description = "default: consul on the PATH")
    private String consul = "consul";

    @Option(
            names = "--lockservice",
            paramLabel = "DIRECTORY",
            description = "the built checkout whose server is measured; default: this one")
    private Path sources = Path.of("");

    @Option(
            names = "--profile",
            description = "also show what lockservice uses CPU time for. This slows it down, so use another --out")
    private boolean profiles;

    @Mixin
    private Output output = new Output();

    /** Measures the parts, reports all that the directory has, and returns the exit status. */
    int run(List<Part> parts) throws IOException, InterruptedException {
        check();
        Path scratch = Files.createTempDirectory(output.directory(), "scratch-");
        Removal removal = Removal.atExit(scratch);
        try {
            Plan plan = new Plan(
                    new Settings(only, size, turns, seconds, warmPasses, share),
                    languages,
                    System.currentTimeMillis(),
                    etcd,
                    consul,
                    sources.toAbsolutePath(),
                    output.directory().resolve("package"),
                    scratch,
                    output.results(),
                    new SlowSyncs(syncMs),
                    profiles ? Profiler.install(scratch) : new Profiler(null));
            prepare(plan, parts);
            List<Part> failed = new ArrayList<>();
            for (Part part : parts) {
                for (int left = part == Part.STORM ? storms : 1; left > 0; left--) {
                    if (!measure(plan, part)) {
                        failed.add(part);
                    }
                }
            }
            output.report();
            failed.forEach(part ->
                    System.err.println("a measurement of the part " + part + " has failed. The lines above say why"));
            return failed.isEmpty() ? 0 : 1;
        } finally {
            removal.close();
        }
    }

    private void check() {
        if (turns < 1 || storms < 1 || seconds <= 0 || syncMs <= 0 || size < 0 || patienceMinutes < 1) {
            throw new IllegalArgumentException(
                    "--turns, --storms, --seconds, --sync-ms, --size and --patience must be above 0");
        }
        if (languages.contains(Language.JAVA)) {
            throw new IllegalArgumentException("--languages accepts go, python and node; the other parts measure Java");
        }
        if (share < MIN_SHARE) {
            throw new IllegalArgumentException("--share must be at least " + MIN_SHARE);
        }
        if (profiles && !(products.size() == 1 && products.getFirst().isCell())) {
            throw new IllegalArgumentException("only one cell is profiled: add --systems lockservice");
        }
    }

    /** A missing rival or an unreadable file shows here, and not after half an hour. */
    private void prepare(Plan plan, List<Part> parts) throws IOException, InterruptedException {
        Results.read(plan.results());
        for (Part part : parts) {
            for (Product product : productsOf(part)) {
                Versions.describe(plan, part, product);
            }
        }
        if (products.stream().anyMatch(Product::isCell)) {
            Distribution.install(sources, plan.home());
        }
        if (parts.contains(Part.DISK)) {
            plan.slowSyncs().check();
        }
        if (parts.stream().anyMatch(part -> productsOf(part).stream().anyMatch(part::usesTls))) {
            new Certificates(plan.scratch()).create(Servers.VOTERS);
        }
    }

    private List<Product> productsOf(Part part) {
        return part.products().stream().filter(products::contains).toList();
    }

    private boolean measure(Plan plan, Part part) throws IOException, InterruptedException {
        System.out.println("The part " + part + " begins.");
        Consumer<String> progress = System.out::println;
        try (Rotation rotation = new Rotation(progress, Duration.ofMinutes(patienceMinutes))) {
            for (Product product : productsOf(part)) {
                new Trial(plan, part, product).startIn(rotation);
            }
            return rotation.finish();
        }
    }
}
