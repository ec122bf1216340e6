package io.lockservice.comparison.paired;

import io.lockservice.comparison.lockservice.Distribution;
import io.lockservice.comparison.report.Markdown;
import io.lockservice.comparison.system.Removal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code comparison paired}: two builds work at the same time, so that a change of the machine's speed hits both alike. */
@Command(
        name = "paired",
        description = "Lets two builds work at the same time, and compares their CPU time for an operation.")
public final class PairedCommand implements Callable<Integer> {
    /** Java discards compiled code when it meets a new kind of load, so each kind comes again. */
    private static final int PASSES = 3;

    private static final long SETTLE_MS = 500;

    enum Load {
        WRITES,
        LOCKS,
        READS,
        HTTP
    }

    @Parameters(index = "0", paramLabel = "OLD", description = "a built checkout")
    private Path oldSources = Path.of("");

    @Parameters(index = "1", paramLabel = "NEW", description = "another one, or the same to see the noise")
    private Path newSources = Path.of("");

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "NAME",
            description = "writes, locks, reads, http; default all")
    private List<Load> loads = List.of(Load.values());

    @Option(names = "--clients", paramLabel = "NUMBER", description = "for each build; default 64")
    private int clients = 64;

    @Option(
            names = "--warm-operations",
            paramLabel = "NUMBER",
            description = "the warm-up of each workload; a lock counts as two; default 60000")
    private int warmOperations = 60_000;

    @Option(names = "--turns", paramLabel = "NUMBER", description = "for each workload; default 5")
    private int turns = 5;

    @Option(names = "--seconds", paramLabel = "NUMBER", description = "the length of a turn; default 5")
    private double seconds = 5;

    /** Creates the command. */
    public PairedCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (clients < 1 || turns < 1 || seconds <= 0) {
            throw new IllegalArgumentException("--clients, --turns and --seconds must be above 0");
        }
        Path home = Files.createTempDirectory(
                Files.createDirectories(Path.of("target")).toAbsolutePath(), "paired-");
        Removal removal = Removal.atExit(home);
        try {
            Distribution.copy(oldSources, home.resolve("old"));
            Distribution.copy(newSources, home.resolve("new"));
            try (Build older = Build.start(home.resolve("old"), clients);
                    Build newer = Build.start(home.resolve("new"), clients)) {
                warmUp(older, newer);
                return compare(older, newer) ? 0 : 1;
            }
        } finally {
            removal.close();
        }
    }

    private void warmUp(Build older, Build newer) throws IOException {
        for (int pass = 1; pass <= PASSES; pass++) {
            System.out.println("warm-up " + pass + " of " + PASSES);
            for (Load load : loads) {
                order(
                        older,
                        newer,
                        "begin " + load + " "
                                + warmOperations / PASSES / (load == Load.LOCKS || load == Load.HTTP ? 2 : 1));
                order(older, newer, "finish");
            }
        }
    }

    /** Prints the table, also of the turns before a failure. Returns false if no turn of some load counts. */
    private boolean compare(Build older, Build newer) throws IOException, InterruptedException {
        Map<Load, List<Pair>> measured = new EnumMap<>(Load.class);
        try {
            for (int turn = 1; turn <= turns; turn++) {
                for (Load load : loads) {
                    turn(older, newer, load)
                            .ifPresent(pair -> measured.computeIfAbsent(load, _ -> new ArrayList<>())
                                    .add(pair));
                }
            }
        } finally {
            List<List<String>> rows = new ArrayList<>();
            measured.forEach((load, pairs) -> rows.addAll(Pair.rows(name(load), pairs)));
            System.out.println("\n" + Markdown.table(Pair.TITLES, rows)
                    + "\nThe times leave out the compilers. Above 10 % for them, raise --warm-operations.");
        }
        return measured.keySet().containsAll(loads);
    }

    /** Both builds are under load from before the first reading until after the last. */
    private Optional<Pair> turn(Build older, Build newer, Load load) throws IOException, InterruptedException {
        int oldLeader = older.cluster().leader();
        int newLeader = newer.cluster().leader();
        order(older, newer, "begin " + load + " " + Long.MAX_VALUE);
        Thread.sleep(SETTLE_MS);
        Pair before = new Pair(older.spent(oldLeader), newer.spent(newLeader));
        Thread.sleep((long) (seconds * 1_000));
        Pair pair = new Pair(
                older.spent(oldLeader).since(before.older()),
                newer.spent(newLeader).since(before.newer()));
        order(older, newer, "stop");
        order(older, newer, "finish");
        if (older.cluster().leader() != oldLeader || newer.cluster().leader() != newLeader) {
            System.out.println(name(load) + ": a leader has changed, so this turn does not count");
            return Optional.empty();
        }
        System.out.println(name(load) + ": old " + pair.older().operations() + ", new "
                + pair.newer().operations());
        return Optional.of(pair);
    }

    private static String name(Load load) {
        return load.name().toLowerCase(Locale.ROOT);
    }

    private static void order(Build older, Build newer, String line) throws IOException {
        older.order(line);
        newer.order(line);
    }
}
